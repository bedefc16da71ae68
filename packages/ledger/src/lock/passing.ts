import type { Core } from '../core.ts'
import type { Owner, Waiter } from '../graph.ts'
import { PASSING_LEVEL } from '../levels.ts'
import type { Lock } from './lock.ts'

/**
 * Finds the queues that a request may pass without waiting, as a bundle or an upgrade must. If a request in the queue waits for a
 * lock that this one's task keeps, a place behind it would close a cycle. `wait/passers.ts` is for requests that wait.
 */
export class Passing {
  readonly #owner: Owner
  readonly #within: readonly number[]
  /** A long request stands in many queues. */
  readonly #known = new Map<Waiter, boolean>()
  #stepsLeft: number

  /** @param within the tokens of the task's own locks */
  constructor({ level, limits }: Core, owner: Owner, within: readonly number[] = []) {
    this.#owner = owner
    this.#within = within
    this.#stepsLeft = level < PASSING_LEVEL ? 0 : limits.deadlockStepsMax
  }

  allows(lock: Lock): boolean {
    let closesCycle = false
    for (let claim = lock.firstClaim; claim !== undefined; claim = claim.next) {
      const { waiter } = claim
      // A request of its own owner would be answered first, with the second count. Clients take that order for a loss.
      if (waiter.owner === this.#owner || this.#stepsLeft <= 0) return false
      closesCycle ||= this.#known.get(waiter) ?? this.#waitsForTask(waiter)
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
    this.#known.set(waiter, found)
    return found
  }
}
