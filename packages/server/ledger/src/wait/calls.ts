import { rowBytes } from '../capacity/namespace.ts'
import { type Resource, type ResourceHold, waitersOf } from '../graph.ts'
import type { Waiter } from '../waiter.ts'
import type { KeepRule } from './keeps.ts'

type WaitersByToken = Map<number, Set<Waiter>>

const NONE: readonly never[] = []

/**
 * An index by fencing token. It finds the locks that one call holds, and the waiting requests that name a lock in their
 * `proofs` or `hints`. It is built again from the rows, and is not stored.
 */
export class Calls {
  readonly #holds = new Map<number, Map<Resource, ResourceHold>>()
  readonly #proven: WaitersByToken = new Map()
  readonly #hinted: WaitersByToken = new Map()

  /** Returns the hold on a lock of the call that got this token. */
  holdOf(token: number, lock: Resource): ResourceHold | undefined {
    return this.#holds.get(token)?.get(lock)
  }

  /** Returns the locks that the call with this token holds. Undefined for any other token, such as that of a re-entrant lock. */
  locksOf(token: number): IteratorObject<Resource> | undefined {
    return this.#holds.get(token)?.keys()
  }

  addHold(hold: ResourceHold): void {
    let holds = this.#holds.get(hold.token)
    if (holds === undefined) {
      holds = new Map()
      this.#holds.set(hold.token, holds)
      hold.owner.session.account?.charge('locks', rowBytes.call)
    }
    holds.set(hold.resource, hold)
  }

  removeHold(hold: ResourceHold): void {
    const holds = this.#holds.get(hold.token)!
    if (holds.size > 1) return void holds.delete(hold.resource)
    this.#holds.delete(hold.token)
    hold.owner.session.account?.charge('locks', -rowBytes.call)
  }

  addWaiter(waiter: Waiter): void {
    for (const token of waiter.proofs) add(this.#proven, token, waiter)
    for (const token of waiter.hints ?? NONE) add(this.#hinted, token, waiter)
  }

  removeWaiter(waiter: Waiter): void {
    for (const token of waiter.proofs) remove(this.#proven, token, waiter)
    for (const token of waiter.hints ?? NONE) remove(this.#hinted, token, waiter)
  }

  /**
   * Returns false if no request waits for a lock that `waiter` names in its proofs or hints. A token that belongs to no
   * call may be that of a re-entrant lock, which this index cannot check.
   */
  namesWantedLock({ proofs, hints = NONE }: Waiter): boolean {
    const isWanted = (token: number) =>
      this.locksOf(token)?.some(({ firstClaim }) => firstClaim !== undefined) ?? true
    return proofs.some(isWanted) || hints.some(isWanted)
  }

  /** Returns the waiting requests that may keep a hold under this rule. The caller still applies the rule to each. */
  mayKeep(hold: ResourceHold, rule: KeepRule): Waiter[] {
    const { owner, call } = hold
    const followsHints = rule.followsHintsTo?.(hold) === true
    const isOfOwner = call === undefined || (followsHints && (call === 'handle' || owner.otherWaitCount > 0))
    const found = isOfOwner ? waitersOf(owner) : []
    if (hold.kind !== 'lock') return found
    for (const index of followsHints ? [this.#proven, this.#hinted] : [this.#proven]) {
      for (const waiter of index.get(hold.token) ?? NONE) found.push(waiter)
      if (hold.firstToken === hold.token) continue
      for (const waiter of index.get(hold.firstToken) ?? NONE) found.push(waiter)
    }
    return found
  }
}

function add(index: WaitersByToken, token: number, waiter: Waiter): void {
  index.set(token, (index.get(token) ?? new Set<Waiter>()).add(waiter))
}

function remove(index: WaitersByToken, token: number, waiter: Waiter): void {
  const waiters = index.get(token)
  if (waiters?.delete(waiter) && waiters.size === 0) index.delete(token)
}
