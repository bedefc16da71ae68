import type { Core } from '../core.ts'
import type { Owner } from '../graph.ts'
import type { Waiter } from '../waiter.ts'
import type { Lock } from './lock.ts'

/**
 * Decides which lock queues a new request may overtake without waiting. A `bundle` operation or a lock upgrade needs
 * this, because it cannot wait. The request may overtake if a queued request waits for a lock that the requesting task
 * holds, because queuing behind that request would be a deadlock. `wait/passers.ts` does the same for requests that
 * wait.
 */
export class Passing {
  readonly #owner: Owner
  readonly #within: readonly number[]
  /**
   * A cache of whether each queued request waits for a lock of the requesting task. A request for many locks is in many
   * queues, and is checked only once.
   */
  readonly #waitsForTaskCache = new Map<Waiter, boolean>()
  #stepsLeft: number

  /** @param within the fencing tokens of the locks that the requesting task holds */
  constructor({ limits }: Core, owner: Owner, within: readonly number[] = []) {
    this.#owner = owner
    this.#within = within
    this.#stepsLeft = limits.deadlockStepsMax
  }

  allows(lock: Lock): boolean {
    let closesCycle = false
    for (let claim = lock.firstClaim; claim !== undefined; claim = claim.next) {
      const { waiter } = claim
      // Refuse to overtake the lock's queue if the step limit is reached, or if the queue has a request of the same
      // owner. That older request would be granted right after the new one, with re-entrance count 2, but would be
      // answered first. A client that gets count 2 before count 1 concludes that it has lost the lock.
      if ((waiter.owner === this.#owner && waiter.call === undefined) || this.#stepsLeft <= 0) return false
      closesCycle ||= this.#waitsForTaskCache.get(waiter) ?? this.#waitsForTask(waiter)
      this.#stepsLeft -= 1
    }
    return closesCycle
  }

  #waitsForTask(waiter: Waiter): boolean {
    const found = waiter.claims.some((claim) => {
      const hold = claim.resource.holdOf(this.#owner)
      return hold !== undefined && claim.isBlockedBy(hold) && (!hold.isOfTask || hold.isNamedIn(this.#within))
    })
    this.#stepsLeft -= waiter.claims.length
    this.#waitsForTaskCache.set(waiter, found)
    return found
  }
}
