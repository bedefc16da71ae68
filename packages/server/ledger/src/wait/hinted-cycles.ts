import type { Core } from '../core.ts'
import { type Owner, waitersOf } from '../graph.ts'
import { CALL_LOCKS_LEVEL } from '../levels.ts'
import type { Timed } from '../timers.ts'
import type { Waiter } from '../waiter.ts'
import { type Cycle, passesOf, victimOf } from './cycle.ts'
import { hintedKeeps, type KeepRule } from './keeps.ts'
import type { Resolver } from './resolver.ts'

/** The time for which a cycle that rests on a hint must last before a request is refused for it. */
const HINTED_CYCLE_MS = 5_000

/**
 * Limits a series of locks in which each has overtaken a queue on a hint to the one before. Jobs that each start the next
 * would otherwise overtake a writer for ever. A request inside more locks than this may continue a longer series.
 */
const PASSES_MAX = 4

const everyHint = hintedKeeps(() => true)
const hintsToFairLocks = hintedKeeps(({ passes }) => passes === 0)

/** The timer of a waiting request that is in a cycle with a hint. Only what is older than its `order` has lasted long enough. */
export class CycleCheck implements Timed {
  readonly timer = 'cycle'
  readonly waiter: Waiter
  readonly deadlineMs: number
  readonly order: number
  heapAt = -1

  constructor(waiter: Waiter, deadlineMs: number, order: number) {
    this.waiter = waiter
    this.deadlineMs = deadlineMs
    this.order = order
  }
}

/**
 * Resolves the cycles that rest on a hint. Such a cycle may not be real: a job that began inside a lock may have nothing
 * to do with it. So a hint only moves a request ahead in a queue, and a refusal waits for `HINTED_CYCLE_MS`.
 */
export class HintedCycles {
  readonly #core: Core
  readonly #resolver: Resolver

  constructor(core: Core, resolver: Resolver) {
    this.#core = core
    this.#resolver = resolver
  }

  /** Lets requests overtake a queue where that ends a cycle through `waiter`, and sets its timer if a cycle remains. */
  follow(waiter: Waiter): void {
    if (this.#core.level < CALL_LOCKS_LEVEL) return
    while (!waiter.gone) {
      const cycle = this.#find(waiter, hintsToFairLocks)
      if (cycle?.passer === undefined) break
      this.#resolver.letPassIn(cycle, 1)
    }
    if (waiter.gone || waiter.check !== undefined) return
    if (this.#find(waiter, everyHint) !== undefined || this.#isLostInQueue(waiter)) this.#setTimer(waiter)
  }

  /**
   * Looks for the cycles that a change of an owner's holds has closed. An owner can have thousands of waiting calls, so
   * these only get a timer, and are searched when it fires.
   */
  followAllOf(owner: Owner): void {
    if (this.#core.level < CALL_LOCKS_LEVEL) return
    for (const waiter of waitersOf(owner)) {
      if (waiter.call === undefined) this.follow(waiter)
      else if (!waiter.gone && waiter.check === undefined) this.#setTimer(waiter)
    }
  }

  /** Sets the timer of each waiting request of an owner that follows hints, unless the request has one. */
  checkLater(owner: Owner): void {
    for (let waiter = owner.firstWaiter; waiter !== undefined; waiter = waiter.nextOfOwner) {
      if (waiter.check === undefined && (waiter.hints !== undefined || !waiter.isForLocks))
        this.#setTimer(waiter)
    }
  }

  /** Ends the cycles through a waiting request that have lasted since its timer was set. */
  check({ waiter, order }: CycleCheck): void {
    waiter.check = undefined
    this.#core.rows.mark(waiter)
    const lasting = hintedKeeps(() => true, order)
    while (!waiter.gone) {
      const cycle = this.#find(waiter, lasting)
      if (cycle !== undefined) this.#end(cycle)
      else if (this.#isLostInQueue(waiter)) this.#resolver.letPass(waiter, 1)
      else break
    }
    this.follow(waiter)
  }

  #end(cycle: Cycle): void {
    const { passer, links, members } = cycle
    if (passer !== undefined && passesOf(cycle) < Math.max(PASSES_MAX, namedCount(passer))) {
      this.#resolver.letPassIn(cycle, 1)
      return
    }
    const hinted = links.filter(({ waiter, kept }) => kept?.isKeptBy(waiter) === false)
    const victim = hinted.length === 0 ? cycle.victim : victimOf(hinted.map(({ waiter }) => waiter))
    const refusal = victim.deadlock(members)
    const detail = hinted.length === 0 ? refusal.detail : { ...refusal.detail, hinted: true }
    this.#resolver.refuse(victim, { ...refusal, detail })
  }

  #find(waiter: Waiter, keeps: KeepRule): Cycle | undefined {
    return this.#resolver.findQuickly(waiter, keeps)
  }

  /**
   * Returns true if the last search has reached its limit of steps, for a request inside a lock. That request may be in
   * a cycle that only overtaking can end.
   */
  #isLostInQueue(waiter: Waiter): boolean {
    return (
      this.#resolver.search.isExhausted &&
      (!waiter.isPassing || waiter.passesFrom > 0) &&
      namedCount(waiter) > 0
    )
  }

  #setTimer(waiter: Waiter): void {
    const core = this.#core
    waiter.check = new CycleCheck(waiter, core.timeMs + HINTED_CYCLE_MS, core.nextOrder())
    core.timers.set(waiter.check)
    core.rows.mark(waiter)
  }
}

function namedCount({ proofs, hints }: Waiter): number {
  return proofs.length + (hints?.length ?? 0)
}
