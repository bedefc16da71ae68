import { isDeepStrictEqual } from 'node:util'
import { AbortedError, type CallOptions } from '@tranca/client'
import type { Exchange } from '@tranca/http'
import type { Caller } from '../callers/caller.ts'
import { Wait } from '../callers/waits.ts'
import { limits } from '../limits.ts'
import { holdMsOf, type LastRenewal, type SessionRef } from './session.ts'

type Values = Readonly<Record<string, unknown>>

/** A command that may wait in a queue of the ledger. */
interface Queued {
  readonly session: SessionRef
  /** The command's idempotency key. */
  readonly request: Uint8Array
  readonly command: Values
  /** False if a repeated request must send the command again. */
  readonly mayJoin: boolean
  readonly send: (options: CallOptions) => Promise<Values>
}

/** The outcome of an HTTP request whose command is still in its queue, with the last renewal of the session. */
export class StillWaiting implements LastRenewal {
  readonly afterMs: number

  constructor(afterMs: number) {
    this.afterMs = afterMs
  }
}

/**
 * Sends a command, or joins the wait that an earlier request with the same key has left. Returns the command's result, or
 * `StillWaiting` when the HTTP request has been open for as long as proxies allow.
 *
 * @throws TrancaError if the command is refused, or if no leader responds
 */
export async function waitInQueue(
  exchange: Exchange,
  caller: Caller,
  { session, request, command, mayJoin, send }: Queued,
): Promise<Values | StillWaiting> {
  const kept = mayJoin ? caller.waits.find(session, request) : undefined
  // Another command with the same key goes to the ledger, which refuses it.
  const isJoined = kept !== undefined && isDeepStrictEqual(kept.command, command)
  const wait = isJoined ? kept : new Wait(command, (signal) => send({ signal, deadlineMs: limits.waitMaxMs }))
  const waiting = await attend(exchange, caller, session, wait, isJoined)
  if (waiting === undefined) return wait.result
  if (mayJoin) caller.waits.keep(session, request, wait)
  return waiting
}

/**
 * Holds an HTTP request until its wait ends, and then returns undefined. Returns `StillWaiting` if the time of the request
 * is over first.
 *
 * @param isJoined true if this request has not sent the command, and so has not renewed the session
 * @throws TrancaError if no leader responds, because it is then unknown whether the command is waiting
 */
export async function attend(
  exchange: Exchange,
  { renewals }: Caller,
  session: SessionRef,
  wait: Wait,
  isJoined: boolean,
): Promise<StillWaiting | undefined> {
  const beganMs = performance.now()
  const holdMs = holdMsOf(exchange)
  // The session may be close to its end. If this renewal fails, the one below reports the problem.
  if (isJoined) renewals.ensure(session).catch(() => undefined)
  const hasEnded = await wait.attend(exchange, holdMs)
  if (hasEnded && !isJoined) return undefined
  if (exchange.isGone) throw new AbortedError('session.call', 'the HTTP caller has gone')
  const endedMs = performance.now()
  // `Tranca-Safe-Ms` counts from the start of the request, so it needs a renewal that was sent after that.
  const sentMs = await renewals.ensure(session, { notBeforeMs: beganMs, deadlineMs: limits.lastWordMs })
  if (hasEnded) return undefined
  return new StillWaiting(Math.max(0, holdMs - Math.max(0, Math.ceil(endedMs - sentMs))))
}
