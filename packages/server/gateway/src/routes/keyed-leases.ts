import { lockLeaseOver } from '@tranca/client/internal'
import { badField, type Exchange, HttpError } from '@tranca/http'
import { expect } from '@tranca/messages'
import { operations } from '@tranca/protocol'
import type { Caller } from '../callers/caller.ts'
import type { Emergency } from '../emergency/emergency.ts'
import { namesOf } from './commands.ts'
import { fromJson, withoutNulls } from './fields.ts'
import { namespaceOf, sessionOf } from './session.ts'
import { renew } from './sessions.ts'

// A lease with a key has a session of its own, and needs several commands. The gateway sends them for one HTTP request.

export const leaseVerbs = ['acquire', 'renew', 'release'] as const

const durationField = operations['lock.lease'].request.fields.filter(({ name }) => name === 'durationMs')

/** Takes, renews or ends the lease that the request's names and key identify, and sends the response. */
export async function runKeyedLease(
  exchange: Exchange,
  caller: Caller,
  verb: (typeof leaseVerbs)[number],
  emergency: Emergency | undefined,
): Promise<void> {
  const body = withoutNulls(await exchange.json())
  const known = ['names', 'key', 'namespace', ...(verb === 'release' ? [] : ['durationMs'])]
  for (const name of Object.keys(body))
    if (!known.includes(name)) throw badField(name, body[name], expect('field', { fields: known.join(', ') }))
  const { key } = body
  if (typeof key !== 'string' || key === '') throw badField('key', key, expect('text'))
  const names = namesOf(body)
  if (emergency?.isActive) throw new HttpError(503, 'noLeader', 'no leader answers')
  const lease = lockLeaseOver(
    caller.admin,
    await namespaceAsked(exchange, caller, body.namespace),
    names,
    key,
  )
  if (verb === 'release') return exchange.send(200, { wasHeld: await lease.release() })
  const { durationMs } = fromJson(durationField, { durationMs: body.durationMs ?? null })
  await lease[verb](durationMs as number)
  exchange.response.setHeader('tranca-token', lease.token)
  exchange.send(200, { token: lease.token })
}

async function namespaceAsked(exchange: Exchange, caller: Caller, namespace: unknown): Promise<string> {
  const session = sessionOf(exchange)
  if (session === undefined) {
    if (typeof namespace === 'string') return namespace
    throw badField('namespace', namespace, expect('text'))
  }
  if (namespace !== undefined) throw badField('namespace', namespace, expect('noNamespace'))
  await renew(exchange, caller, session)
  return namespaceOf(exchange, caller, session)
}
