import type { Json, Operation } from '@tranca/history-checker'
import type { SeenCall } from './seen.ts'

/** The known part of the operation of a call. */
interface Said {
  readonly op: string
  readonly args: Operation['args']
  readonly ret?: Json
}

/** A user in two sessions counts as two users. */
export function ownerOf(session: number, user: string): string {
  return `${session}/${user}`
}

/** The call was done, with this answer. */
export function done(
  { session, user, callMs, returnMs }: Pick<SeenCall, 'session' | 'user' | 'callMs' | 'returnMs'>,
  { op, args, ret = null }: Said,
): Operation {
  const [callNs, returnNs] = [nanoseconds(callMs), nanoseconds(returnMs)]
  return { client: ownerOf(session, user), op, args, ret, status: 'ok', callNs, returnNs }
}

/** It may have been done at any time after this moment, or never. */
export function maybe(
  who: { readonly session: number; readonly user: string },
  sinceMs: number,
  { op, args }: Said,
): Operation {
  const client = ownerOf(who.session, who.user)
  return { client, op, args, ret: null, status: 'unknown', callNs: nanoseconds(sinceMs) }
}

function nanoseconds(ms: number): bigint {
  return BigInt(Math.round(ms * 1e6))
}
