import { badField, type Exchange, HttpError } from '@tranca/http'
import { expect } from '@tranca/messages'
import type { AuditTrail } from '../callers/audit-trail.ts'
import type { Callers } from '../callers/callers.ts'
import { revocationIn } from '../callers/callers.ts'
import { proofOf, type SignIns } from '../callers/sign-ins.ts'
import type { Router } from './router.ts'

interface Parts {
  readonly callers: Callers
  readonly signIns: SignIns
  readonly trail: AuditTrail
}

/**
 * Adds the routes with which people sign in, sign out and change their password, and with which administrators list and
 * end sign-ins.
 */
export function addSignInRoutes(router: Router, { callers, signIns, trail }: Parts): void {
  router.add('POST', '/v1/sign-in', 'public', async (exchange) => {
    const shown = await signIns.read(exchange)
    const caller = await callers.prove(proofOf(shown)).catch((error: unknown) => {
      const isBadToken = shown.kind === 'token' && error instanceof HttpError && error.status === 401
      const name = shown.kind === 'person' ? shown.person.who.name : ''
      const refusal = revocationIn(error) ?? { name, reason: isBadToken ? 'badToken' : 'unchecked' }
      trail.record(exchange, { kind: 'signIn.refused', ...refusal })
      throw error
    })
    const { name, role } = await caller.principal()
    const { namespaces } = await caller.rights()
    const about = signIns.begin(exchange, shown, { name, role })
    trail.record(exchange, { kind: 'signIn.accepted', who: name, name, value: role, reason: about.method })
    exchange.send(200, { name, role, namespaces, ...about })
  })
  router.add('POST', '/v1/sign-out', 'public', (exchange) => {
    const name = signIns.end(exchange)
    if (name !== undefined) trail.record(exchange, { kind: 'signIn.ended', who: name, name })
    exchange.send(204, undefined)
  })
  router.add('POST', '/v1/me/password', 'public', async (exchange) => {
    await callers.of(exchange)
    await signIns.changePassword(exchange, (proof) => callers.prove(proof))
    exchange.send(204, undefined)
  })

  /**
   * Checks that the caller is an administrator. The gateway must check the role itself, because sign-ins exist only in
   * the gateway and these requests never reach the nodes.
   *
   * @returns the administrator's name
   */
  const administrator = async (exchange: Exchange): Promise<string> => {
    const { name, role } = await (await callers.of(exchange)).principal()
    if (role !== 'admin')
      throw new HttpError(403, 'denied', 'only for administrators', { role, needs: 'admin' })
    return name
  }
  router.add('GET', '/v1/sign-ins', 'cluster', async (exchange) => {
    await administrator(exchange)
    exchange.send(200, { people: signIns.list() })
  })
  router.add('POST', '/v1/sign-ins/end', 'cluster', async (exchange) => {
    const who = await administrator(exchange)
    const { name } = await exchange.json()
    if (typeof name !== 'string') throw badField('name', name, expect('name'))
    const ended = signIns.endAll(name)
    if (ended > 0) trail.record(exchange, { kind: 'signIn.ended', who, name })
    exchange.send(200, { ended })
  })
}
