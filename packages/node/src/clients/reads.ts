import type { Ledger, Result } from '@tranca/ledger'
import type { ReadRequest, RequestOf, ResultOf } from '@tranca/protocol'
import type { Access } from '../security/access.ts'
import { type Forbidden, isFiltered } from '../security/rights.ts'
import { boundKey } from '../security/session-key.ts'
import type { Connection } from './connection.ts'
import { withConfiguration } from './credential-list.ts'

interface Sources {
  readonly ledger: Pick<Ledger, 'opensSession' | 'query'>
  readonly access: Access
  readonly wallMs: number
}

/** The answer to a read, with only what this client may see. */
export function readFor(
  connection: Connection,
  request: ReadRequest,
  { access, ledger, wallMs }: Sources,
): Result | { readonly forbidden: Forbidden } {
  const principal = connection.principal!
  if (
    request.op === 'request.get' &&
    ledger.opensSession(request.session, boundKey(request.key, principal)) === false
  )
    return { ok: false, cause: 'badKey', detail: {} }
  const name = request.op === 'session.get' ? forbiddenHeld(connection, request, access) : undefined
  if (name !== undefined) return { forbidden: { name } }
  const result: Result = ledger.query(request, connection, wallMs)
  if (!result.ok) return result
  if (request.op === 'credential.list') return withConfiguration(result, access)
  if (request.op === 'history.list') {
    const page = result.value as ResultOf<'history.list'>
    return { ok: true, value: { ...page, lines: access.readableLines(principal, page.lines) } }
  }
  if (!isFiltered(request)) return result
  const page = result.value as ResultOf<'sequence.inDoubt'>
  const numbers = page.numbers.filter(({ name, value }) =>
    access.mayHear(principal, { kind: 'sequence.departed', name, value }),
  )
  return { ok: true, value: { ...page, numbers } }
}

/** A client may always ask what its own session holds, also after it has lost the right to a name. */
function forbiddenHeld(
  connection: Connection,
  { session, held = [] }: RequestOf<'session.get'>,
  access: Access,
): string | undefined {
  if (session === connection.session) return undefined
  return held.find(
    ({ kind, name }) =>
      name !== '' && !access.mayHear(connection.principal!, { kind: 'holding.taken', name, value: kind }),
  )?.name
}
