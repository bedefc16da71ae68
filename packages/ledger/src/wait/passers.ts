import type { Resource, Waiter } from '../graph.ts'

// A place in the queue of a lock never causes a deadlock. If a cycle leads through one, the request that keeps the others waiting
// passes: from then on it waits only for holders. Older requests that are free still go first, and later ones stay behind it.

/** The waiters that pass, by the locks that they wait for. */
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
 * The waiter, and the requests of its owner that stand ahead of it. They pass together: otherwise an earlier one would be answered
 * first, with the second count, and clients take that order for a loss.
 */
export function withOwnAhead(waiter: Waiter): Waiter[] {
  const found: Waiter[] = []
  const wanted = new Set<Resource>()
  for (let each: Waiter | undefined = waiter; each !== undefined; each = each.previousOfOwner) {
    if (each !== waiter && !each.claims.some(({ resource }) => wanted.has(resource))) continue
    found.push(each)
    for (const { resource } of each.claims) wanted.add(resource)
  }
  return found
}
