import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import type { Session } from '../graph.ts'
import { isName, NAME_EXPECTED, nameKey } from '../names.ts'
import { type Found, invalid, type Refusal, refuse } from '../result.ts'
import { refusalHolders } from '../shown.ts'
import { checkLineCount } from './lines.ts'
import type { LockHold } from './lock.ts'
import type { Locks } from './locks.ts'

// This file has the check that `lock.release` and `lock.downgrade` share. Before any lock is changed, it verifies that
// the owner holds all named locks, with the token if one is given (invariant O8).

type Request = RequestOf<'lock.release' | 'lock.downgrade'>

export interface OwnHolds extends Found {
  /** The owner's hold for each lock name in the request. A repeated name gives the same hold several times. */
  readonly holds: readonly LockHold[]
}

export function ownHolds(locks: Locks, session: Session, request: Request): OwnHolds | Refusal {
  const { names, token } = request
  const bad = check(locks, request)
  if (bad !== undefined) return bad
  const owner = session.owners.get(request.owner)
  const holds: LockHold[] = []
  for (const name of names) {
    const lock = locks.table.get(nameKey(session.namespace, name))
    const hold =
      owner && lock && ((token !== undefined && locks.holdOfCall(lock, owner, token)) || lock.holdOf(owner))
    if (hold === undefined && token === undefined && lock?.hasHoldOfCall(owner))
      return invalid('token', 'nothing', expect('callToken'))
    if (
      hold === undefined ||
      (token !== undefined && token !== hold.token && !isOfHold(locks, hold, token))
    ) {
      return refuse('notHolder', { name, ...refusalHolders(lock, locks.core) })
    }
    holds.push(hold)
  }
  return { ok: true, holds }
}

/**
 * Returns whether a fencing token can belong to the owner's current hold on a lock. A token below the hold's first
 * token is from an earlier hold, and is rejected. Any later token that was issued is accepted. The reason is that a
 * `bundle` operation always returns a new token, which is not stored in a lock that the owner already held.
 */
function isOfHold({ core }: Locks, hold: LockHold, token: number): boolean {
  return token >= hold.firstToken && token <= core.token
}

function check(locks: Locks, { names, token }: Request): Refusal | undefined {
  const badCount = checkLineCount(locks.core, 'names', names.length)
  if (badCount !== undefined) return badCount
  if (token !== undefined && !Number.isSafeInteger(token))
    return invalid('token', token, expect('wholeNumber'))
  for (const name of names) if (!isName(name)) return invalid('names', name, NAME_EXPECTED)
  return undefined
}
