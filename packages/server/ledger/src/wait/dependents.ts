import { type Holding, ResourceHold } from '../graph.ts'
import type { Waiter } from '../waiter.ts'
import type { Calls } from './calls.ts'

/**
 * Returns false if a lock request is certainly in no cycle. It follows the waits backwards, from the request to all that
 * may wait for it. These are usually few, even if thousands of requests stand ahead of it.
 */
export function mayWaitForItself(start: Waiter, calls: Calls, stepsMax: number): boolean {
  const reached = new Set([start])
  let steps = 0
  for (const waiter of reached) {
    for (const dependent of dependentsOf(waiter, calls)) {
      steps += 1
      if (dependent === 'unknown' || dependent === start || steps > stepsMax) return true
      if (dependent !== undefined) reached.add(dependent)
    }
  }
  return false
}

/**
 * Yields the request behind `waiter` in each of its queues, and the first request for each thing that it may keep. An
 * empty place yields undefined, so that it counts as a step.
 */
function* dependentsOf(waiter: Waiter, calls: Calls): Generator<Waiter | 'unknown' | undefined> {
  for (const { next } of waiter.claims) yield next?.waiter
  for (const token of [...waiter.proofs, ...(waiter.hints ?? [])]) {
    const locks = calls.locksOf(token)
    if (locks === undefined) yield 'unknown'
    else for (const { firstClaim } of locks) yield firstClaim?.waiter
  }
  for (
    let held: Holding | undefined = waiter.owner.firstHolding;
    held !== undefined;
    held = held.nextOfOwner
  ) {
    if (!(held instanceof ResourceHold)) yield held.isWaitedFor ? 'unknown' : undefined
    else yield held.call === 'block' && waiter.isForLocks ? undefined : held.resource.firstClaim?.waiter
  }
}
