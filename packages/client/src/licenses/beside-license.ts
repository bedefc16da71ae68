import { isRevocation } from '../holding/loss.ts'
import type { Grant } from './license.ts'

/**
 * Runs `work` concurrently with the check-out of a license. Succeeds only if both succeed. The license is released once
 * the result of `work` is ready.
 *
 * @param checkOut checks out the license; its signal fires if `work` fails first, because the license is then not
 *   needed
 */
export async function besideLicense<T>(
  checkOut: (signal: AbortSignal) => Promise<Grant>,
  work: (licensed: Promise<Grant>) => T | Promise<T>,
): Promise<T> {
  const unwanted = new AbortController()
  const licensed = checkOut(unwanted.signal)
  // Prevent an unhandled rejection if the license is refused while `work` is not awaiting it. The refusal is thrown
  // after `work` has ended.
  licensed.catch(() => undefined)
  let result: T
  try {
    result = await work(licensed)
  } catch (error) {
    unwanted.abort(error)
    licensed.then(
      (grant) => grant.releaseSoon(),
      () => undefined,
    )
    throw error
  }
  const grant = await licensed
  grant.releaseSoon()
  // Fail if the session was lost or closed during the work, because another client may already have the license unit.
  // The revocation of only this one grant does not fail the call.
  if (!isRevocation(grant.signal.reason)) {
    grant.signal.throwIfAborted()
  }
  return result
}
