import type { Resource, Waiter } from '../graph.ts'

// The order of a lock queue never causes a deadlock. If a cycle leads through a queue position, the request that keeps
// the others waiting "passes": from then on it waits only for the lock's holders. Older requests that can be granted
// still go first, and later requests stay behind it.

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
 * Returns a waiting request together with the earlier requests of its owner in the same queues. They must overtake
 * these queues together. Otherwise an earlier request would be answered first, but with re-entrance count 2, and
 * clients interpret this order as a lost lock.
 */
export function withEarlierOwnWaiters(waiter: Waiter): Waiter[] {
  const found: Waiter[] = []
  const wanted = new Set<Resource>()
  for (let each: Waiter | undefined = waiter; each !== undefined; each = each.previousOfOwner) {
    if (each !== waiter && !each.claims.some(({ resource }) => wanted.has(resource))) continue
    found.push(each)
    for (const { resource } of each.claims) wanted.add(resource)
  }
  return found
}
