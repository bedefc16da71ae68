import { randomBytes } from 'node:crypto'
import { badField, type Exchange } from '@tranca/http'
import { expect } from '@tranca/messages'
import { limits as wireLimits } from '@tranca/protocol'
import type { Caller } from '../callers/caller.ts'
import type { SessionRef } from '../callers/session-ref.ts'
import { limits } from '../limits.ts'

export { type SessionRef, writeSession } from '../callers/session-ref.ts'

/**
 * Parses the string that identifies an HTTP session.
 *
 * @throws HttpError if the string is malformed
 */
export function readSession(text: string, field = 'Tranca-Session'): SessionRef {
  const [, session, ttlMs, key] = /^(\d{1,15})-(\d{4,6})-([0-9a-f]{32})$/.exec(text) ?? []
  // The error must not quote the session string, because that string is a secret that gives access to the session.
  if (key === undefined) throw badField(field, 'another text', expect('session'))
  return { session: Number(session), ttlMs: Number(ttlMs), key: Buffer.from(key, 'hex') }
}

export function sessionOf(exchange: Exchange): SessionRef | undefined {
  const text = exchange.header('tranca-session')
  return text === undefined ? undefined : readSession(text)
}

/**
 * Returns the session in the request's `Tranca-Session` header.
 *
 * @throws HttpError if the header is missing or malformed
 */
export function mustHaveSession(exchange: Exchange): SessionRef {
  const session = sessionOf(exchange)
  if (session === undefined) throw badField('Tranca-Session', undefined, expect('session'))
  return session
}

/**
 * Asks the cluster for the namespace of a session. Over HTTP, that namespace is also the default for operations that
 * need no session.
 */
export async function namespaceOf(
  { signal }: Exchange,
  { admin }: Caller,
  { session }: SessionRef,
): Promise<string> {
  const { namespace } = await admin.request({ op: 'session.get', session }, { signal })
  return namespace
}

/**
 * Returns the idempotency key of a command, which the caller sends as a UUID in the header `Idempotency-Key`.
 *
 * @param isOptional if true, a missing key is replaced by a random one. This suits an administrator's commands, because
 *   a person checks the result before repeating such a command.
 * @throws HttpError if the key is malformed, or is required and missing
 */
export function requestKeyOf(exchange: Exchange, isOptional: boolean): Uint8Array {
  const text = exchange.header('idempotency-key')
  if (text === undefined && isOptional) return newKey()
  if (text === undefined) {
    throw badField('Idempotency-Key', undefined, expect('newUuid'))
  }
  return readUuid(text, 'Idempotency-Key')
}

/**
 * Parses a UUID into its 16 bytes.
 *
 * @throws HttpError that names `field`, if the text is not a UUID
 */
export function readUuid(text: string, field: string): Uint8Array {
  const digits = text.replaceAll('-', '')
  if (!/^[0-9a-f]{32}$/i.test(digits)) throw badField(field, text, expect('uuid'))
  return Buffer.from(digits, 'hex')
}

/**
 * Returns how long this HTTP request may be held open. A caller can shorten the time with a header such as
 * `Prefer: wait=3` (RFC 7240), to notice a dead connection sooner.
 */
export function holdMsOf(exchange: Exchange): number {
  const seconds = /(?:^|,)\s*wait\s*=\s*"?(\d+)/i.exec(exchange.header('prefer') ?? '')?.[1]
  return seconds === undefined ? limits.holdMs : Math.min(Math.max(1, Number(seconds)) * 1_000, limits.holdMs)
}

/**
 * Returns false for a read with the header `Prefer: no-renewal`. A program that renews its session by a timer saves a
 * Raft entry with it.
 */
export const wantsRenewal = (exchange: Exchange): boolean =>
  !/(?:^|,)\s*no-renewal\s*(?:,|$)/i.test(exchange.header('prefer') ?? '')

export const newKey = (): Uint8Array => randomBytes(wireLimits.sessionKeySize)

/** The time at which the session of an open HTTP request was last renewed at the cluster. */
export interface LastRenewal {
  /** The time from the start of the HTTP request to the last successful renewal of its session. */
  readonly afterMs: number
}

/**
 * Renews a session periodically for as long as its HTTP request is open. A single-threaded program cannot renew the
 * session itself while it waits for the response. The returned object is updated with the time of each successful
 * renewal.
 */
export function stayAlive(exchange: Exchange, { renewals }: Caller, session: SessionRef): LastRenewal {
  const heard = { afterMs: 0 }
  const beganMs = performance.now()
  const timer = setInterval(() => {
    renewals.ensure(session).then(
      (sentMs) => {
        heard.afterMs = Math.max(heard.afterMs, Math.floor(sentMs - beganMs))
      },
      // Ignore a failed renewal of the session. The open request detects and reports the problem itself.
      () => undefined,
    )
  }, session.ttlMs / 3)
  exchange.onEnd(() => clearInterval(timer))
  return heard
}

/**
 * Returns how long the caller may rely on its locks and other holdings, counted from the moment when it sent the
 * request. That start is safe, because the leader renewed the session after that moment. A tenth of `ttlMs`, and at
 * least 250 ms, is subtracted as a margin, as in the client libraries.
 */
export function safeMs(ttlMs: number, { afterMs }: LastRenewal): number {
  return afterMs + Math.max(0, ttlMs - Math.max(250, Math.round(ttlMs / 10)))
}
