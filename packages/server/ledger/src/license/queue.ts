import type { Waiter } from '../waiter.ts'
import { blockingRuleOf, isStillBlocked, judge } from './judge.ts'
import type { PoolQueueEntry, RuleBlock } from './place.ts'
import type { LicenseWaiter, Pool, PoolQueue } from './pool.ts'
import type { PoolVerdict } from './verdict.ts'

/**
 * The limit on the distinct blocking reasons (a rule and a number of units) that are cached for the waiting requests of
 * one priority.
 */
const HOLDS_MAX = 16

/**
 * The waiting check-outs of one priority, in order of arrival. One license rule may block thousands of them. So this
 * class caches how far from the front all requests are blocked, and by which rules. While these rules still block,
 * scans of the queue skip those requests.
 */
class PriorityList {
  readonly priority: number
  first: PoolQueueEntry | undefined = undefined
  last: PoolQueueEntry | undefined = undefined
  count = 0
  #lastBlocked: PoolQueueEntry | undefined = undefined
  readonly #holds: RuleBlock[] = []

  constructor(priority: number) {
    this.priority = priority
  }

  /**
   * Returns the queue entry at which a scan starts. It skips the entries at the front that the cached rules still
   * block.
   */
  start(pool: Pool): PoolQueueEntry | undefined {
    if (this.#lastBlocked === undefined) return this.first
    if (this.#holds.every((hold) => isStillBlocked(pool, hold))) return this.#lastBlocked.next
    this.forget()
    return this.first
  }

  /**
   * Returns the pool's decision for a waiting request. Returns undefined, without a new evaluation, if the cached rule
   * still blocks the request.
   */
  look(pool: Pool, place: PoolQueueEntry): PoolVerdict | undefined {
    let verdict: PoolVerdict | undefined
    if (place.hold === undefined || !isStillBlocked(pool, place.hold)) {
      verdict = judge(pool, place.caller.asked)
      place.hold = blockingRuleOf(pool, place.caller.asked, verdict)
    }
    if (place.hold !== undefined && place.previous === this.#lastBlocked)
      this.#extendBlockedPrefix(place, place.hold)
    return verdict
  }

  #extendBlockedPrefix(place: PoolQueueEntry, hold: RuleBlock): void {
    const isKnown = this.#holds.some(({ bound, need }) => bound === hold.bound && need === hold.need)
    if (!isKnown && this.#holds.length === HOLDS_MAX) return
    if (!isKnown) this.#holds.push(hold)
    this.#lastBlocked = place
  }

  leaves(place: PoolQueueEntry): void {
    if (place === this.#lastBlocked) this.#lastBlocked = place.previous
    if (this.#lastBlocked === undefined) this.forget()
  }

  forget(): void {
    this.#lastBlocked = undefined
    this.#holds.length = 0
  }
}

/**
 * The queue of the license check-outs that wait for a pool. Higher priorities go first, and equal priorities go in
 * order of arrival. A request that waits for more units than are free blocks the requests behind it that need free
 * units. A request blocks no others if it waits because of a rule about its own consumer, or for more units than the
 * pool has in total.
 */
export class WaitQueue implements PoolQueue {
  /**
   * One list of waiting requests for each priority, highest priority first. There are only a few different priorities.
   */
  readonly #ranks: PriorityList[] = []
  readonly #byKey = new Map<string, PoolQueueEntry[]>()
  size = 0

  add(place: PoolQueueEntry): void {
    const rank = this.#rankOf(place.caller.priority)
    // Append the request to the list of its priority. That is also correct when the ledger is restored, because waiting
    // requests are restored in order of arrival.
    place.previous = rank.last
    if (rank.last === undefined) rank.first = place
    else rank.last.next = place
    rank.last = place
    rank.count += 1
    this.size += 1
    if (place.key === undefined) return
    this.#byKey.getOrInsert(place.key, []).push(place)
  }

  remove(place: PoolQueueEntry): void {
    const at = this.#ranks.findIndex(({ priority }) => priority === place.caller.priority)
    const rank = this.#ranks[at]!
    rank.leaves(place)
    const { previous, next } = place
    if (previous === undefined) rank.first = next
    else previous.next = next
    if (next === undefined) rank.last = previous
    else next.previous = previous
    place.previous = undefined
    place.next = undefined
    rank.count -= 1
    this.size -= 1
    if (rank.first === undefined) this.#ranks.splice(at, 1)
    if (place.key === undefined) return
    const same = this.#byKey.get(place.key)!
    same.splice(same.indexOf(place), 1)
    if (same.length === 0) this.#byKey.delete(place.key)
  }

  /** Returns the waiting requests of the consumer with this key. They can share a unit once that consumer gets one. */
  sameConsumer(key: string): readonly PoolQueueEntry[] {
    return this.#byKey.get(key) ?? NONE
  }

  /**
   * Clears the cached blocking rules of one consumer's waiting requests. Call it when the consumer's units have
   * changed, because these requests then need more or fewer units than before.
   */
  forgetHolds(key: string): void {
    for (const place of this.sameConsumer(key)) this.forgetHold(place)
  }

  forgetHold(place: PoolQueueEntry): void {
    place.hold = undefined
    for (const rank of this.#ranks) rank.forget()
  }

  /**
   * Returns the first waiting request that the pool can grant now. Returns undefined if there is none, or if a request
   * ahead of it is waiting for free units.
   */
  nominate(pool: Pool): LicenseWaiter | undefined {
    for (const rank of this.#ranks) {
      for (let place = rank.start(pool); place !== undefined; place = place.next) {
        const verdict = rank.look(pool, place)
        if (verdict === 'free' || verdict === 'reused' || verdict === 'shared') return place.caller
        if (verdict === 'exhausted' && !place.caller.isTooLargeFor(pool)) return undefined
      }
    }
    return undefined
  }

  /**
   * Returns true if a license request must wait because another request that needs units is ahead of it in the queue.
   *
   * @param self the request, if it is already in the queue, or undefined for a new request with this priority. `self`
   *   must not be blocked by a license rule at this moment.
   */
  isBehind(pool: Pool, priority: number, self: Waiter | undefined): boolean {
    for (const rank of this.#ranks) {
      if (rank.priority < priority) return false
      for (let place = rank.start(pool); place !== undefined; place = place.next) {
        if (place.caller === self) return false
        const verdict = rank.look(pool, place)
        if (verdict === 'exhausted' && !place.caller.isTooLargeFor(pool)) return true
        if (verdict === 'free' || verdict === 'reused') return true
      }
    }
    return false
  }

  /**
   * Returns the queue position of the waiting request `self`, or the position that a new request with this priority
   * would get. The first position is 1.
   */
  placeOf(priority: number, self: Waiter | undefined): number {
    let ahead = 0
    for (const rank of this.#ranks) {
      if (rank.priority < priority) break
      if (self === undefined || rank.priority > priority) {
        ahead += rank.count
        continue
      }
      for (let place = rank.first; place !== undefined && place.caller !== self; place = place.next)
        ahead += 1
    }
    return ahead + 1
  }

  *places(): Generator<PoolQueueEntry> {
    for (const rank of this.#ranks) {
      for (let place = rank.first; place !== undefined; place = place.next) yield place
    }
  }

  #rankOf(priority: number): PriorityList {
    let at = 0
    while (at < this.#ranks.length && this.#ranks[at]!.priority > priority) at += 1
    const found = this.#ranks[at]
    if (found?.priority === priority) return found
    const rank = new PriorityList(priority)
    this.#ranks.splice(at, 0, rank)
    return rank
  }
}

const NONE: readonly PoolQueueEntry[] = []
