import type { Action } from './action.ts'
import { codes, downgrade, lock, manyLocks, permits, reenter, tryLock } from './holding.ts'
import { askOnly, bundle, cores, lease, license } from './licensing.ts'
import { block, carry, chain, confirm, depart, next, reserve, settle } from './numbering.ts'
import { folio } from './ranges.ts'
import { closeSession, look, releaseOwner } from './sundry.ts'

/** The actions of users. If an action is in the list several times, it happens more often. */
export const actions: readonly Action[] = [
  lock,
  lock,
  downgrade,
  tryLock,
  manyLocks,
  reenter,
  permits,
  codes,
  next,
  next,
  block,
  confirm,
  confirm,
  carry,
  reserve,
  chain,
  folio,
  depart,
  settle,
  license,
  license,
  license,
  cores,
  askOnly,
  lease,
  bundle,
  look,
  releaseOwner,
  closeSession,
]
