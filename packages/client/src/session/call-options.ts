import { DeadlineError, InvalidRequestError } from '../errors.ts'
import { delayMaxMs } from '../limits.ts'
import type { AnyRequest } from '../operations.ts'
import type { CallOptions } from './caller.ts'

/**
 * Checks the options of a call before the call starts. Returns an error if the deadline has already passed or an option
 * is invalid, and undefined otherwise.
 */
export function checkCallOptions(
  operation: string,
  { deadlineMs, signal }: CallOptions,
): DeadlineError | InvalidRequestError | undefined {
  if (deadlineMs !== undefined && deadlineMs < 0)
    return new DeadlineError(operation, 0, 'the deadline had passed')
  // The deadline must be in the range that timers support. With NaN or a larger value, the timer would fire
  // immediately.
  const isTime = deadlineMs === undefined || (deadlineMs >= 0 && deadlineMs <= delayMaxMs)
  if (!isTime) return wrong(operation, 'deadlineMs', String(deadlineMs), `0 to ${delayMaxMs}`)
  if (signal !== undefined && !(signal instanceof AbortSignal)) {
    return wrong(operation, 'signal', typeof signal, 'an AbortSignal')
  }
  return undefined
}

/**
 * Returns the request with `waitMs` rounded up, and with a negative `waitMs` changed to 0. A wait that is computed from
 * a deadline is negative once the deadline has passed. The value -1 is kept, because in the protocol it means an
 * unlimited wait.
 */
export function withNormalizedWait(request: AnyRequest): AnyRequest {
  const { waitMs } = request as { readonly waitMs?: unknown }
  if (typeof waitMs !== 'number' || waitMs === -1) return request
  const whole = Math.max(0, Math.ceil(waitMs))
  return whole === waitMs ? request : ({ ...request, waitMs: whole } as AnyRequest)
}

function wrong(operation: string, field: string, value: string, expected: string): InvalidRequestError {
  const detail = { field, value, expected }
  return new InvalidRequestError(operation, `${field}: ${value} given, expected ${expected}`, { detail })
}
