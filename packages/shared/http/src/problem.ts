import { expecting } from '@tranca/messages'
import { TrancaError } from '@tranca/protocol'
import type { Sentence } from '@tranca/tool/sentences'

/** An answer that is an error, as RFC 9457 describes it. */
export interface Problem {
  readonly status: number
  /** The body, without the sentence for people. */
  readonly body: { readonly type: string; readonly status: number } & Readonly<Record<string, unknown>>
  readonly retryAfterS?: number
}

/** An error that the gateway itself finds: `code` becomes the type of the problem. */
export class HttpError extends TrancaError {
  readonly status: number

  constructor(status: number, code: string, message: string, detail: Readonly<Record<string, unknown>> = {}) {
    super(code, message, { detail })
    this.status = status
  }
}

/** The error for a field of a request: its name, its value, and what was expected. */
export function badField(field: string, value: unknown, expected: Sentence | string): HttpError {
  // Numbers are not written as JSON, which would turn an infinite one into `null`.
  const text = typeof value === 'number' ? String(value) : (JSON.stringify(value) ?? String(value))
  const shown = value === undefined ? 'nothing' : shorten(text)
  const detail = { field, value: shown, ...expecting(expected) }
  return new HttpError(400, 'invalid', `${field} is ${shown}, expected ${expected}`, detail)
}

const VALUE_SHOWN = 48
const shorten = (text: string) => (text.length > VALUE_SHOWN ? `${text.slice(0, VALUE_SHOWN)}...` : text)

/** HTTP status by cause; every other refusal of the cluster is 409. */
const statuses: Readonly<Record<string, number>> = {
  invalid: 400,
  malformed: 400,
  badReason: 400,
  badSeed: 400,
  denied: 403,
  unknownSemaphore: 404,
  unknownSequence: 404,
  unknownFeature: 404,
  unknownProduct: 404,
  unknownGrant: 404,
  unknownBorrow: 404,
  unknownMember: 404,
  unknownTicket: 404,
  sessionUnknown: 410,
  badKey: 410,
  idReused: 422,
  held: 423,
  codeHeld: 423,
  timeout: 423,
  lockDelay: 423,
  noPermits: 423,
  internal: 500,
  badAnswer: 502,
  outcomeUnknown: 504,
  busy: 503,
  unauthenticated: 401,
  wrongPage: 403,
  wrongHost: 403,
  wrongOrigin: 403,
  tooManyAttempts: 429,
  directoryUnavailable: 503,
  keyReused: 422,
  notFound: 404,
  notAllowed: 405,
  queueFull: 503,
  namespaceBusy: 503,
  tooManyOutstanding: 503,
  outstandingExceeded: 503,
  noLeader: 503,
  notLeader: 503,
  draining: 503,
  uncertain: 503,
  unreachable: 503,
  deadline: 503,
  closed: 503,
}

/**
 * The problem types that replace some of the cluster's causes. Without a leader, HTTP callers can only ask again soon.
 */
const words: Readonly<Record<string, string>> = {
  notLeader: 'noLeader',
  draining: 'noLeader',
  uncertain: 'noLeader',
  unreachable: 'noLeader',
  deadline: 'noLeader',
  closed: 'noLeader',
  // HTTP callers send idempotency keys, and never see request ids.
  idReused: 'keyReused',
}
const RETRY_S = 1

/** The HTTP status of a cause. */
export const statusOf = (cause: string): number => statuses[cause] ?? 409

export function problemOf(error: unknown): Problem {
  if (!(error instanceof TrancaError)) return { status: 500, body: { type: 'internal', status: 500 } }
  const status = error instanceof HttpError ? error.status : statusOf(error.code)
  const code = words[error.code] ?? error.code
  const body = { ...error.detail, type: code, status }
  return status === 503 ? { status, body, retryAfterS: RETRY_S } : { status, body }
}
