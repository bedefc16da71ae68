import type { Claim, Waiter } from '../waiter.ts'

/**
 * A function that takes a waiting request's place in a queue (a claim), and yields the earlier places that a deadlock
 * search must visit to find out whom the request waits for. It may skip places that lead to no further holder.
 */
export type AheadRule = (claim: Claim) => Iterable<Claim>

/**
 * Lets a deadlock search skip most of a long lock queue. Walking the whole queue for each of its requests would take
 * quadratic time.
 *
 * A search from request R skips an earlier request that asks only for the same lock, unless that request is exclusive
 * and R is shared. Every holder that blocks the skipped request also blocks R, so the search reaches the same holders.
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

  /** Removes a place from the cache. Call it when the request leaves that queue. */
  forget(claim: Claim): void {
    if (this.#stops.exclusive.size > 0) this.#stops.exclusive.delete(claim)
    if (this.#stops.shared.size > 0) this.#stops.shared.delete(claim)
  }

  /**
   * Yields the entries ahead of `claim` (a request's entry in a wait queue) that a deadlock search must visit. Unlike
   * `Claim.ahead`, it skips entries that would lead the search to no further holder of the lock.
   */
  *ahead(claim: Claim): Generator<Claim> {
    if (claim.resource.kind !== 'lock') return yield* claim.ahead()
    const { place } = claim
    if (place === 0) return
    for (let stop = this.#stop(claim, claim.mode); stop !== undefined; stop = this.#stop(stop, claim.mode)) {
      if (stop.waiter.order >= place) continue
      yield stop
      if (stop.queues()) return
    }
  }

  /**
   * Returns a function that lists the earlier entries of a wait queue, as the method `ahead` does, but never skips the
   * request `start`. A deadlock search that begins at `start` finds a cycle only by reaching `start` again.
   */
  backTo(start: Waiter): AheadRule {
    const own = new Map(start.claims.map((claim) => [claim.resource, claim]))
    return (claim) => {
      const ofStart = own.get(claim.resource)
      const isBehindStart = ofStart !== undefined && start.order < claim.place
      return isBehindStart ? [ofStart] : this.ahead(claim)
    }
  }

  #stop(from: Claim, mode: Claim['mode']): Claim | undefined {
    const stops = this.#stops[mode]
    const passed: Claim[] = []
    let stop: Claim | undefined = from
    do {
      // Requests join a queue only at its end, so a cached place stays right for as long as its request waits.
      if (stops.has(stop) && stops.get(stop)?.waiter.gone !== true) {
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
