import type { Owner, Waiter } from '../graph.ts'
import type { Refusal } from '../result.ts'
import type { Calls } from './calls.ts'
import { type Cycle, passesOf } from './cycle.ts'
import { DeadlockSearch } from './deadlock.ts'
import { type KeepRule, knownKeeps } from './keeps.ts'
import { withEarlierOwnWaiters } from './passers.ts'
import { QueueShortcuts } from './shortcuts.ts'

/** What a `Resolver` needs from the queues. */
interface Queues {
  /** Lets a request overtake its queues from now on. */
  markPassing(waiter: Waiter): void
  refuse(waiter: Waiter, refusal: Refusal): void
  /** Grants every request that has become free. */
  grantAll(): void
}

/** Ends deadlocks in one of two ways: a request overtakes its queues, or a request is refused. */
export class Resolver {
  readonly search: DeadlockSearch
  readonly shortcuts = new QueueShortcuts()
  readonly #queues: Queues

  constructor(stepsMax: number, calls: Calls, queues: Queues) {
    this.search = new DeadlockSearch(stepsMax, calls)
    this.#queues = queues
  }

  /** Finds a cycle through a request, and skips the places in a queue that lead to no further holder. */
  findQuickly(waiter: Waiter, keeps: KeepRule): Cycle | undefined {
    return this.search.find(waiter.owner, waiter, keeps, this.shortcuts.backTo(waiter))
  }

  /** Ends the cycles through the given waiting request, or through any request of the owner if none is given. */
  breakCycles(
    owner: Owner,
    waiter: Waiter | undefined,
    keeps = knownKeeps,
    choose = (victim: Waiter) => victim,
  ): void {
    while (waiter?.gone !== true) {
      const cycle =
        waiter?.call === undefined ? this.search.find(owner, waiter, keeps) : this.findQuickly(waiter, keeps)
      if (cycle === undefined) return
      const victim = choose(cycle.victim)
      if (cycle.passer !== undefined) this.letPass(cycle.passer, passesOf(cycle))
      else this.refuse(victim, victim.deadlock(cycle.members))
    }
  }

  /** @param passes the value of `ResourceHold.passes` for the locks that the request will get */
  letPass(passer: Waiter, passes = 0): void {
    this.markPassing(passer, passes)
    this.#queues.grantAll()
  }

  /** Like `letPass`, but leaves the grants to the end of the command. */
  markPassing(passer: Waiter, passes = 0): void {
    if (passer.call !== undefined) passer.passes = passes
    for (const waiter of withEarlierOwnWaiters(passer))
      if (!waiter.isPassing) this.#queues.markPassing(waiter)
  }

  refuse(victim: Waiter, refusal: Refusal): void {
    this.#queues.refuse(victim, refusal)
    this.#queues.grantAll()
  }
}
