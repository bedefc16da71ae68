import type { Core } from '../../core.ts'
import type { ResourceHold } from '../../graph.ts'
import type { Waiter } from '../../waiter.ts'
import type { KeepRule } from '../keeps.ts'
import type { Resolver } from '../resolver.ts'
import { planCheck } from './checks.ts'
import { isBehindOwnTask } from './hidden-waits.ts'
import { assumedKeeps, hasLasted, OVERDUE_MS } from './overdue.ts'

const everyGuess = assumedKeeps(() => true)

/**
 * Ends the cycles that the libraries of 0.6.0 hide from the deadlock search, because their tasks share owners and wait in
 * a queue inside the library. It acts only on the request fields that these libraries send: `ofTask`, `within`, `scoped`,
 * `inside` and `unsure`.
 */
export class Guesses {
  readonly #core: Core
  readonly #resolver: Resolver

  constructor(core: Core, resolver: Resolver) {
    this.#core = core
    this.#resolver = resolver
  }

  /**
   * Searches for possible deadlocks that involve `waiter`, and breaks them by letting a request overtake its queues. A
   * request with the flag `unsure` may not list all locks that its caller holds, so the search assumes that all
   * re-entrant locks of its owner stay held. That guess may be wrong, so it justifies a refusal only after
   * `OVERDUE_MS`. Overtaking makes no request fail, so it happens at once.
   */
  started(waiter: Waiter): void {
    while (!waiter.gone) {
      const cycle = this.#resolver.search.find(waiter.owner, waiter, everyGuess)
      if (cycle?.passer === undefined) return
      this.#resolver.letPassIn(cycle, 0)
    }
  }

  /** Handles the timer of a waiting request. Returns true if the request has reached its time limit, and must end. */
  isOver(waiter: Waiter): boolean {
    if (waiter.laterMs !== undefined) this.#check(waiter, waiter.laterMs)
    else if (waiter.waitMs < 0) this.#markOverdue(waiter)
    else {
      if (waiter.call === undefined) this.#breakAssumedCycles(waiter, everyGuess, true)
      return !waiter.gone
    }
    return false
  }

  #markOverdue(waiter: Waiter): void {
    waiter.isOverdue = true
    this.#check(waiter, Number.POSITIVE_INFINITY)
    this.#resolver.breakCycles(waiter.owner, waiter)
  }

  #check(waiter: Waiter, deadlineMs: number): void {
    this.#waitUntil(waiter, deadlineMs)
    if (!waiter.isPassing && isBehindOwnTask(waiter, this.#core, this.#resolver.shortcuts))
      this.#resolver.markPassing(waiter)
    const isLate = ({ sinceMs }: Waiter | ResourceHold) => hasLasted(OVERDUE_MS, sinceMs, this.#core.wallMs)
    if (waiter.isUnsure && isLate(waiter)) this.#breakAssumedCycles(waiter, assumedKeeps(isLate), false)
  }

  /**
   * Breaks the possible deadlocks that involve `waiter`. The rule `keeps` guesses which locks a caller holds beyond
   * those that its request lists. Because of that guess, the request that is refused to break a cycle is never one
   * whose list is known to be complete.
   *
   * @param isEnding true if the time limit of `waiter` is over. `waiter` is then the request to refuse, because it
   *   fails anyway.
   */
  #breakAssumedCycles(waiter: Waiter, keeps: KeepRule, isEnding: boolean): void {
    const resolver = this.#resolver
    if (waiter.knowsItsLocks || !resolver.search.canClose(waiter.owner)) return
    // A quick search first shows whether there is a deadlock at all. It skips some queued requests, so the full search
    // below must choose the request to refuse.
    if (resolver.findQuickly(waiter, keeps) === undefined) return
    const choose = (victim: Waiter) => (isEnding || victim.knowsItsLocks ? waiter : victim)
    resolver.breakCycles(waiter.owner, waiter, keeps, choose)
  }

  /** Gives a waiting request whose timer has fired its next deadline, and sets the timer again if necessary. */
  #waitUntil(waiter: Waiter, deadlineMs: number): void {
    waiter.deadlineMs = deadlineMs
    waiter.laterMs = undefined
    planCheck(waiter, this.#core.timeMs)
    if (Number.isFinite(waiter.deadlineMs)) this.#core.timers.set(waiter)
    this.#core.rows.mark(waiter)
  }
}
