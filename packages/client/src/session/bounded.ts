import { AbortedError, DeadlineError } from '../errors.ts'
import type { Clock } from '../runtime/clock.ts'
import { checkCallOptions } from './call-options.ts'
import type { CallOptions } from './caller.ts'

/**
 * Waits for a promise until the signal or the deadline in the options ends the wait. The work behind the promise is not
 * canceled.
 *
 * @param describe returns the known reason for the delay, for the message of the DeadlineError
 * @throws AbortedError, DeadlineError, InvalidRequestError for invalid options
 */
export function bounded<T>(
  promise: Promise<T>,
  what: string,
  options: CallOptions,
  clock: Clock,
  describe: () => string,
): Promise<T> {
  const trouble = checkCallOptions(what, options)
  if (trouble !== undefined) {
    // The promise will not be awaited. Ignore a later rejection, so that it does not crash the program as an unhandled
    // rejection.
    promise.catch(() => undefined)
    return Promise.reject(trouble)
  }
  const { signal, deadlineMs } = options
  if (signal === undefined && deadlineMs === undefined) return promise
  return new Promise((resolve, reject) => {
    const onAbort = () => end(() => reject(new AbortedError(what, signal?.reason)))
    const onDeadline = () => end(() => reject(new DeadlineError(what, deadlineMs ?? 0, describe())))
    const timer = deadlineMs === undefined ? undefined : clock.setTimer(onDeadline, deadlineMs)
    function end(settle: () => void): void {
      if (timer !== undefined) clock.clearTimer(timer)
      signal?.removeEventListener('abort', onAbort)
      settle()
    }
    promise.then(
      (value) => end(() => resolve(value)),
      (error) => end(() => reject(error)),
    )
    if (signal?.aborted) onAbort()
    else signal?.addEventListener('abort', onAbort)
  })
}
