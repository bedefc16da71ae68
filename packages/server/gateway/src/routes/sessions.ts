import { setTimeout as sleep } from 'node:timers/promises'
import { AbortedError } from '@tranca/client'
import { badField, type Exchange } from '@tranca/http'
import { expect } from '@tranca/messages'
import type { Caller } from '../callers/caller.ts'
import type { Callers } from '../callers/callers.ts'
import type { Emergency } from '../emergency/emergency.ts'
import { limits } from '../limits.ts'
import { toJson, withoutNulls } from './fields.ts'
import { attend } from './queue.ts'
import type { Router } from './router.ts'
import { beginSession, OWNER, setSessionHeaders, withoutCluster } from './run-command.ts'
import {
  holdMsOf,
  mustHaveSession,
  newKey,
  readSession,
  readUuid,
  type SessionRef,
  stayAlive,
  wantsRenewal,
  writeSession,
} from './session.ts'
import { withHttpFieldNames } from './written.ts'

/**
 * Adds the routes that open, renew and close sessions, report a session's live owners, and poll or cancel waiting
 * commands.
 */
export function addSessionRoutes(router: Router, callers: Callers, emergency: Emergency | undefined): void {
  router.add('POST', '/v1/sessions', 'namespace', async (exchange) => {
    const caller = await callers.of(exchange)
    const given = withoutNulls(await exchange.json())
    const { namespace, client, type = 'production', ttlMs = 60_000, key, ...more } = given
    const own = key === undefined ? {} : { key: readUuid(String(key), 'key') }
    for (const name of Object.keys(more)) if (!optional.has(name)) throw badField(name, more[name], FIELDS)
    const fields = { namespace, client, installation: type, ttlMs, ...more, ...own }
    const isAlone = emergency?.isActive === true
    const session = isAlone
      ? { session: UNKNOWN_SESSION, ttlMs: Number(ttlMs), key: newKey() }
      : await beginSession(exchange, caller, fields).catch(withHttpFieldNames([[/^installation$/, 'type']]))
    if (isAlone) withoutCluster(exchange)
    else setSessionHeaders(exchange, caller, session)
    exchange.send(200, { session: writeSession(session), ttlMs: session.ttlMs })
  })
  router.add('PUT', '/v1/sessions/{session}/alive', 'namespace', async (exchange, parameters) => {
    const session = readSession(parameters.get('session')!, 'session')
    const caller = await callers.of(exchange)
    if (emergency?.isActive) withoutCluster(exchange)
    else await renew(exchange, caller, session)
    exchange.send(204, undefined)
  })
  router.add('DELETE', '/v1/sessions/{session}', 'namespace', async (exchange, parameters) => {
    const session = readSession(parameters.get('session')!, 'session')
    const caller = await callers.of(exchange)
    const command = { op: 'session.close' } as const
    try {
      const answer = await emergency?.answer({ caller, session, request: newKey(), command })
      if (answer !== undefined && 'own' in answer) withoutCluster(exchange)
      else await caller.admin.call(session, command, { signal: exchange.signal })
    } catch (error) {
      // Ignore `sessionUnknown`: the session has already ended, and ending the session was the purpose of the request.
      if ((error as { code?: unknown }).code !== 'sessionUnknown') throw error
    }
    exchange.send(204, undefined)
  })
  router.add('PUT', '/v1/owners', 'namespace', async (exchange) => {
    const caller = await callers.of(exchange)
    const session = mustHaveSession(exchange)
    const { alive } = await exchange.json()
    if (!Array.isArray(alive)) throw badField('alive', alive, expect('arrayOfOwners'))
    const { signal } = exchange
    // The requests without an owner belong to no user who could sign out, so their locks stay.
    const keep = { op: 'owner.keep', owners: [...alive, OWNER] } as const
    const local = await emergency?.answer({ caller, session, request: newKey(), command: keep })
    if (local !== undefined && 'own' in local) {
      withoutCluster(exchange)
      return exchange.send(200, local.own)
    }
    const answer = await caller.admin
      .call(session, keep, { signal })
      .catch(withHttpFieldNames([[/^owners/, 'alive']]))
    setSessionHeaders(exchange, caller, session)
    exchange.send(200, answer)
  })
  router.add('GET', '/v1/requests/{request}', 'namespace', async (exchange, parameters) => {
    const session = mustHaveSession(exchange)
    const request = readUuid(parameters.get('request')!, 'request')
    await awaitRequest(exchange, await callers.of(exchange), session, request)
  })
  router.add('DELETE', '/v1/requests/{request}', 'namespace', async (exchange, parameters) => {
    const session = mustHaveSession(exchange)
    const request = readUuid(parameters.get('request')!, 'request')
    const { admin } = await callers.of(exchange)
    const { signal } = exchange
    const asked = { op: 'request.get', session: session.session, key: session.key, request } as const
    const { id } = await admin.request(asked, { signal })
    if (id === undefined) return exchange.send(200, { canceled: false })
    exchange.send(200, await admin.call(session, { op: 'request.cancel', request: id }, { signal }))
  })
}

/**
 * The id of every session that is opened in emergency mode. The cluster will not recognize this id when it is back, so
 * the program then opens a new session.
 */
const UNKNOWN_SESSION = 999_999_999_999_999

const optional: ReadonlySet<string> = new Set(['lockDelayMs', 'codesMax'])
const FIELDS = 'one of the fields namespace, client, type, ttlMs, key, lockDelayMs, codesMax'

/** Renews a session at the cluster, and sets the response headers that say how long the session is safe. */
export async function renew(exchange: Exchange, caller: Caller, session: SessionRef): Promise<void> {
  await caller.admin.call(session, { op: 'session.renew' }, { signal: exchange.signal })
  setSessionHeaders(exchange, caller, session)
}

/** Renews the session of a read. With `Prefer: no-renewal`, only checks that the session is open. */
export function renewForRead(exchange: Exchange, caller: Caller, session: SessionRef): Promise<void> {
  return wantsRenewal(exchange) ? renew(exchange, caller, session) : mustBeOpen(caller, session)
}

/**
 * Checks, without a Raft entry, that a session is open and has this key.
 *
 * @throws RefusedError `sessionUnknown` or `badKey`
 */
export async function mustBeOpen({ admin }: Caller, { session, key }: SessionRef): Promise<void> {
  // `request.get` is the only read that checks the key. It may ask about any request.
  await admin.request({ op: 'request.get', session, key, request: key })
}

/**
 * Responds when a command stops waiting in its queue, or with 202 when the HTTP request has been held open for the
 * maximum time. If this gateway is not waiting for the command itself, it polls the cluster.
 */
async function awaitRequest(
  exchange: Exchange,
  caller: Caller,
  session: SessionRef,
  request: Uint8Array,
): Promise<void> {
  const { signal } = exchange
  const untilMs = performance.now() + holdMsOf(exchange)
  const wait = caller.waits.find(session, request)
  if (wait === undefined) await renew(exchange, caller, session)
  const heard = stayAlive(exchange, caller, session)
  const waiting = wait && (await attend(exchange, caller, session, wait, true))
  if (waiting !== undefined) {
    setSessionHeaders(exchange, caller, session, { heard: waiting })
    return exchange.send(202, { state: 'waiting' })
  }
  for (;;) {
    const { session: id, key } = session
    const asked = { op: 'request.get', session: id, key, request } as const
    const { id: _, ...found } = await caller.admin.request(asked, { signal })
    if (found.state !== 'waiting' || performance.now() >= untilMs) {
      setSessionHeaders(exchange, caller, session, { heard })
      exchange.send(found.state === 'waiting' ? 202 : 200, toJson(found))
      return
    }
    await sleep(limits.lookAgainMs)
    if (signal.aborted) throw new AbortedError('request.get', signal.reason)
  }
}
