import type { CallOptions } from './caller.ts'
import { DeadlineError, InvalidRequestError } from './errors.ts'
import { delayMaxMs } from './limits.ts'
import type { AnyRequest } from './operations.ts'

/** Says why a call does not begin: its deadline has passed, or an option is wrong. */
export function callTrouble(
  operation: string,
  { deadlineMs, signal }: CallOptions,
): DeadlineError | InvalidRequestError | undefined {
  if (deadlineMs !== undefined && deadlineMs < 0)
    return new DeadlineError(operation, 0, 'the deadline had passed')
  // A timer with another number would fire at once.
  const isTime = deadlineMs === undefined || (deadlineMs >= 0 && deadlineMs <= delayMaxMs)
  if (!isTime) return wrong(operation, 'deadlineMs', String(deadlineMs), `0 to ${delayMaxMs}`)
  if (signal !== undefined && !(signal instanceof AbortSignal)) {
    return wrong(operation, 'signal', typeof signal, 'an AbortSignal')
  }
  return undefined
}

/** A wait that is computed from a deadline is negative when that has passed. Only -1 is the protocol's wait without end. */
export function withoutPastWait(request: AnyRequest): AnyRequest {
  const { waitMs } = request as { readonly waitMs?: unknown }
  if (typeof waitMs !== 'number' || waitMs === -1) return request
  const whole = Math.max(0, Math.ceil(waitMs))
  return whole === waitMs ? request : ({ ...request, waitMs: whole } as AnyRequest)
}

function wrong(operation: string, field: string, value: string, expected: string): InvalidRequestError {
  const detail = { field, value, expected }
  return new InvalidRequestError(operation, `${field}: ${value} given, expected ${expected}`, { detail })
}
