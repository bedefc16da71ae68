import { IdMap } from '../id-map.ts'
import type { Grant } from './grant.ts'

/**
 * All license grants, with look-up by id and iteration in the order of creation. A `Map` could do both, but its updates
 * cost several times as much once it holds a million entries.
 */
export class GrantTable {
  readonly #byId = new IdMap<Grant>()
  #first: Grant | undefined
  #last: Grant | undefined

  get size(): number {
    return this.#byId.size
  }

  get(id: number): Grant | undefined {
    return this.#byId.get(id)
  }

  /** Adds a grant. Its id must be larger than the ids of all grants in the table. */
  add(grant: Grant): void {
    this.#byId.add(grant)
    grant.previousGrant = this.#last
    if (this.#last === undefined) this.#first = grant
    else this.#last.nextGrant = grant
    this.#last = grant
  }

  delete(grant: Grant): void {
    this.#byId.delete(grant.id)
    const { previousGrant, nextGrant } = grant
    if (previousGrant === undefined) this.#first = nextGrant
    else previousGrant.nextGrant = nextGrant
    if (nextGrant === undefined) this.#last = previousGrant
    else nextGrant.previousGrant = previousGrant
    grant.previousGrant = undefined
    grant.nextGrant = undefined
  }

  /** Yields the grants whose id is larger than `after`, oldest first. No grant may be deleted during the iteration. */
  *from(after = 0): Generator<Grant> {
    let grant = this.#byId.get(after)?.nextGrant ?? this.#first
    for (; grant !== undefined; grant = grant.nextGrant) if (grant.order > after) yield grant
  }

  /**
   * Yields the grants whose id is smaller than `before`, newest first. No grant may be deleted during the iteration.
   */
  *back(before = Number.POSITIVE_INFINITY): Generator<Grant> {
    let grant = this.#byId.get(before)?.previousGrant ?? this.#last
    for (; grant !== undefined; grant = grant.previousGrant) if (grant.order < before) yield grant
  }

  [Symbol.iterator](): Generator<Grant> {
    return this.from()
  }
}
