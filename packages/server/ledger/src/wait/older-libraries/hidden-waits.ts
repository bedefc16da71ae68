import type { Core } from '../../core.ts'
import type { ResourceHold } from '../../graph.ts'
import { nameOf } from '../../names.ts'
import type { Claim, Waiter } from '../../waiter.ts'
import type { QueueShortcuts } from '../shortcuts.ts'
import { hasLasted } from './overdue.ts'

// This file finds wait cycles that the ordinary deadlock search misses. That search follows owners (the users or
// threads in whose name locks are held). It cannot see a task (a concurrent flow of work in a client) that holds a lock
// under one owner name and waits under another, or that waits inside its client without sending a request. A queued
// request may wait for such a task forever, while the task's own request is queued behind it. A cycle that is found
// here lets the later request overtake the queue, and never causes a refusal.
//
// So a program that takes its locks in one fixed order never hangs. In such a program, every cycle includes a request
// that is blocked only by the requests ahead of it, and not by a holder. That request overtakes the queue.

/**
 * A lock's queue is assumed to be stuck once a request has waited, and the lock has been held, for this long. The
 * request may then be allowed to overtake the queue. The time is well below `OVERDUE_MS`, after which waiting requests
 * may be refused as deadlocked.
 */
const STILL_MS = 3_000

/**
 * Returns true if the request `start` is queued behind requests that wait, directly or through others, for its own
 * caller, and no holder blocks `start`. For example, Ana holds lock A, and Bia waits for A and B. Ana's request for the
 * free lock B is then queued behind Bia, who waits for Ana.
 */
export function isBehindOwnTask(start: Waiter, { limits, wallMs }: Core, shortcuts: QueueShortcuts): boolean {
  if (!start.inside?.size || start.claims.some((claim) => blockingHolds(claim).length > 0)) return false
  const isLate = hasLasted(STILL_MS, start.sinceMs, wallMs)
  const reached = new Set([start])
  const holds = new Set<ResourceHold>()
  let steps = 0
  for (const waiter of reached) {
    for (const claim of waiter.claims) {
      for (const ahead of shortcuts.ahead(claim)) reached.add(ahead.waiter)
      steps += waiter.stepWeight * (1 + claim.resource.holdCount)
      for (const hold of blockingHolds(claim)) {
        if (holds.has(hold)) continue
        holds.add(hold)
        const isStill = isLate && hasLasted(STILL_MS, hold.sinceMs, wallMs)
        if (mayKeep(start, hold, isStill)) return true
        const { waiting } = hold.owner.session
        const keepers = [...waiting.values()].filter((other) => mayKeep(other, hold, isStill))
        for (const keeper of keepers.sort((a, b) => a.order - b.order)) reached.add(keeper)
        steps += waiter.stepWeight * waiting.size
        if (steps > limits.deadlockStepsMax) break
      }
      // The search has hit its step limit. If the request has waited for `STILL_MS`, assume that there is a cycle, so
      // that the request overtakes the queue and cannot hang.
      if (steps > limits.deadlockStepsMax) return isLate
    }
  }
  return false
}

/**
 * Returns true if the holder of a lock may be unable to release it until the request `waiter` ends.
 *
 * @param isStill true if the lock has been held, and the request that started the search has waited, for at least
 *   `STILL_MS`. The holder is then suspected of waiting inside its client, unseen by the cluster, for a lock that any
 *   other task of the same session holds.
 */
function mayKeep(waiter: Waiter, hold: ResourceHold, isStill: boolean): boolean {
  if (hold.isKeptBy(waiter)) return true
  if (!waiter.inside?.size || hold.resource.kind !== 'lock') return false
  return (
    waiter.inside.has(nameOf(hold.resource.key)) || (isStill && waiter.owner.session === hold.owner.session)
  )
}

function blockingHolds(claim: Claim): ResourceHold[] {
  const holds: ResourceHold[] = []
  for (let hold = claim.resource.firstHold; hold !== undefined; hold = hold.nextOfResource) {
    if (claim.isBlockedBy(hold)) holds.push(hold)
  }
  return holds
}
