import type { Claim, Waiter } from '../graph.ts'

/** A function that takes a place in a queue (a claim), and yields the earlier places that a deadlock search must visit. */
export type AheadRule = (claim: Claim) => Iterable<Claim>

/**
 * Lets the periodic checks skip most of a long lock queue. All its requests are checked in one log entry, so walking
 * the whole queue for each would take quadratic time.
 *
 * A search skips a request ahead that asks only for this lock, in the same or a weaker mode. Every holder that blocks
 * such a request also blocks the request behind it, so the search still reaches the same holders.
 */
export class QueueShortcuts {
  /**
   * A cache for each lock mode. It maps a place in a queue (a claim) to the nearest earlier place that a search cannot
   * skip. It affects only the speed, so a restored ledger decides the same without it.
   */
  readonly #stops = {
    exclusive: new Map<Claim, Claim | undefined>(),
    shared: new Map<Claim, Claim | undefined>(),
  }

  /** Empties the cache. Call it whenever a request leaves its queues. */
  clear(): void {
    if (this.#stops.exclusive.size > 0) this.#stops.exclusive.clear()
    if (this.#stops.shared.size > 0) this.#stops.shared.clear()
  }

  /** Yields the earlier places in a claim's queue, as `Claim.ahead` does, without those that a search can skip. */
  *ahead(claim: Claim): Generator<Claim> {
    if (claim.resource.kind !== 'lock') return yield* claim.ahead()
    if (!claim.queues()) return
    for (let stop = this.#stop(claim, claim.mode); stop !== undefined; stop = this.#stop(stop, claim.mode)) {
      yield stop
      if (stop.queues()) return
    }
  }

  /**
   * Returns a variant of `ahead` that never skips the request `start`. A search for a cycle through `start` needs it.
   */
  backTo(start: Waiter): AheadRule {
    const own = new Map(start.claims.map((claim) => [claim.resource, claim]))
    return (claim) => {
      const ofStart = own.get(claim.resource)
      const isBehindStart = ofStart !== undefined && start.order < claim.waiter.order && claim.queues()
      return isBehindStart ? [ofStart] : this.ahead(claim)
    }
  }

  #stop(from: Claim, mode: Claim['mode']): Claim | undefined {
    const stops = this.#stops[mode]
    const passed: Claim[] = []
    let stop: Claim | undefined = from
    do {
      if (stops.has(stop)) {
        stop = stops.get(stop)
        break
      }
      passed.push(stop)
      stop = stop.previous
    } while (stop?.waiter.claims.length === 1 && (mode === 'exclusive' || stop.mode === 'shared'))
    for (const claim of passed) stops.set(claim, stop)
    return stop
  }
}
