import { LockLease } from '../locks/lock-lease.ts'
import { type AnyRequest, commandIn, type RequestOf } from '../operations.ts'
import { systemClock } from '../runtime/clock.ts'
import { systemRandom } from '../runtime/random.ts'
import type { Caller, CallOptions } from '../session/caller.ts'
import type { Admin, DetachedSession } from './admin.ts'

/** Returns the handle of a lease with a key, for a program that has no session, such as the gateway. */
export function lockLeaseOver(
  admin: Admin,
  namespace: string,
  names: readonly string[],
  key: string,
): LockLease {
  const call = (request: AnyRequest, options: CallOptions): Promise<unknown> =>
    request.op === 'session.call'
      ? admin.call(request as DetachedSession, commandIn(request) as RequestOf<'lock.lease'>, options)
      : admin.request(request as RequestOf<'session.begin'>, options)
  const caller = { namespace, call: call as Caller['call'] }
  return new LockLease({ caller, clock: systemClock, random: systemRandom }, names, { key })
}
