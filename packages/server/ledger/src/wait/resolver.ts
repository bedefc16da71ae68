import type { Owner } from '../graph.ts'
import type { Refusal } from '../result.ts'
import type { Waiter } from '../waiter.ts'
import type { Calls } from './calls.ts'
import { type Cycle, oldestPassedIn, passesOf } from './cycle.ts'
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
    const ahead = this.shortcuts.backTo(waiter)
    if (waiter.call !== undefined) return this.search.findForCall(waiter, keeps, ahead)
    return this.search.find(waiter.owner, waiter, keeps, ahead)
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
      if (cycle.passer !== undefined) this.letPassIn(cycle, 0)
      else this.refuse(victim, victim.deadlock(cycle.members))
    }
  }

  /**
   * Lets the passer of a cycle overtake. A call overtakes only as far as that cycle makes necessary.
   *
   * @param hinted 1 if the cycle rests on a hint, which counts towards `ResourceHold.passes`
   */
  letPassIn(cycle: Cycle, hinted: 0 | 1): void {
    const passer = cycle.passer!
    this.letPass(passer, passesOf(cycle) + hinted, passer.call === undefined ? 0 : oldestPassedIn(cycle))
  }

  /** Lets a request overtake the requests from the `order` `from` on, and grants what has become free. */
  letPass(passer: Waiter, passes = 0, from = 0): void {
    if (passer.call === undefined) this.markPassing(passer)
    else {
      passer.passes = Math.max(passer.passes, passes)
      // Each pass must move the request ahead, or the search would find the same cycle for ever.
      passer.passesFrom = from < passer.claims[0]!.place ? from : 0
      this.#queues.markPassing(passer)
    }
    this.#queues.grantAll()
  }

  /** Lets a re-entrant request overtake its queues, and leaves the grants to the end of the command. */
  markPassing(passer: Waiter): void {
    for (const waiter of withEarlierOwnWaiters(passer))
      if (!waiter.isPassing) this.#queues.markPassing(waiter)
  }

  refuse(victim: Waiter, refusal: Refusal): void {
    this.#queues.refuse(victim, refusal)
    this.#queues.grantAll()
  }
}
