import type { Resource } from '../graph.ts'
import type { Waiter } from '../waiter.ts'

// A request may overtake a lock's queue if the order of that queue would cause a deadlock. This applies to a request in
// a cycle that blocks others, and itself waits only because of its place in the queue. From then on, it waits only for
// the lock's holders, and a call also for the requests before those of the cycle. Older requests that can be granted still go first, and later requests stay behind it.

/** An index, by lock, of the waiting requests that may overtake the lock's queue to avoid a deadlock. */
export class Passers {
  readonly #byResource = new Map<Resource, Set<Waiter>>()

  at(resource: Resource): ReadonlySet<Waiter> | undefined {
    return this.#byResource.get(resource)
  }

  add(waiter: Waiter): void {
    for (const { resource } of waiter.claims) {
      this.#byResource.set(resource, (this.#byResource.get(resource) ?? new Set<Waiter>()).add(waiter))
    }
  }

  remove(waiter: Waiter): void {
    for (const { resource } of waiter.claims) {
      const waiters = this.#byResource.get(resource)
      waiters?.delete(waiter)
      if (waiters?.size === 0) this.#byResource.delete(resource)
    }
  }
}

/**
 * Returns a request that will overtake lock queues, together with its owner's earlier re-entrant requests in the same queues. They
 * must overtake together, so that the earlier request is granted first. Otherwise the client would get re-entrance
 * count 2 before count 1, and would conclude that it has lost the lock.
 */
export function withEarlierOwnWaiters(waiter: Waiter): Waiter[] {
  const found: Waiter[] = []
  const wanted = new Set<Resource>()
  for (let each: Waiter | undefined = waiter; each !== undefined; each = each.previousOfOwner) {
    if (each.call !== undefined) continue
    if (each !== waiter && !each.claims.some(({ resource }) => wanted.has(resource))) continue
    found.push(each)
    for (const { resource } of each.claims) wanted.add(resource)
  }
  return found
}
