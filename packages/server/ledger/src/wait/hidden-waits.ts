import type { Core } from '../core.ts'
import type { Claim, ResourceHold, Waiter } from '../graph.ts'
import { nameOf } from '../names.ts'
import { hasLasted } from './overdue.ts'
import type { QueueShortcuts } from './shortcuts.ts'

// The deadlock search cannot see a task that holds a lock as one owner and waits as another, or a task that waits
// inside its client. A request ahead in a queue may wait for such a task forever. This file finds these cycles. They are
// a reason to overtake a queue, and never a reason to refuse a request.
//
// A program that takes its locks in one fixed order therefore always ends. Each of its cycles has a request that waits
// only for its place in a queue, and not for a holder. That request overtakes the queue.

/**
 * The time after which a queue that has not moved is taken to be stuck. It is well below `OVERDUE_MS`, so that the
 * queue moves again before its requests are suspected of a deadlock.
 */
const STILL_MS = 3_000

/**
 * Returns true if a request whose task holds a lock waits only for its place in the queues, and the requests ahead wait,
 * directly or through others, for that task.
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
      // An unfinished search counts as a cycle after a long wait, so that the request cannot hang.
      if (steps > limits.deadlockStepsMax) return isLate
    }
  }
  return false
}

/**
 * Returns true if the holder of a lock may be unable to release it until the given request ends.
 *
 * @param isStill true if both the hold and the request under check are at least `STILL_MS` old. The holder may then be
 *   waiting inside its client, for a lock of any other task of its session.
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
