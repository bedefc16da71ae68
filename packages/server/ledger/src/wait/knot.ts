import { type Owner, type ResourceHold, waitersOf } from '../graph.ts'
import { nameOf } from '../names.ts'
import type { Claim, Waiter } from '../waiter.ts'
import type { Calls } from './calls.ts'
import { type Cycle, type CycleMember, cycleOf } from './cycle.ts'
import { type KeepRule, knownKeeps } from './keeps.ts'

/**
 * Searches for a deadlock in which some requests wait for a license unit, which any of several owners could release.
 * Such a request is stuck only if the owners that are not stuck cannot release enough units. So the search first
 * collects all waiting requests that may be stuck together with the new one. Then it repeatedly removes those that can
 * continue. An owner that waits for nothing is expected to release everything that it holds. The remaining requests
 * wait for each other permanently. The reported cycle is a shortest path among them, from the new request back to its
 * owner.
 *
 * An owner that asks for locks is assumed to be one thread, because locks are re-entrant for their owner. But an owner
 * of licenses may represent all requests of a web service. So an owner that waits only for license units is assumed to
 * keep working, and to release the units that it holds. Its locks and permits can still block other requests.
 *
 * Positions in a license queue are ignored. So every cycle that is found is real, but a cycle that exists only through
 * the order of such a queue ends only by timeout. The same is true if the search exceeds its step limit.
 */
export class KnotSearch {
  readonly #stepsMax: number
  readonly #calls: Calls
  #steps = 0
  #keeps = knownKeeps
  /**
   * The cost of checking one blocker of the waiting request that the deadlock search is visiting. It is counted against
   * the search's step limit.
   */
  #weight = 1

  constructor(stepsMax: number, calls: Calls) {
    this.#calls = calls
    this.#stepsMax = stepsMax
  }

  /** Finds a deadlock cycle that leads from the owner's requests `starts` back to something that they keep. */
  find(owner: Owner, starts: readonly Waiter[], keeps: KeepRule): Cycle | undefined {
    this.#steps = 0
    this.#keeps = keeps
    const stuck = this.#gather(starts)
    this.#reduce(stuck)
    return this.#steps > this.#stepsMax ? undefined : this.#shortest(owner, starts, stuck)
  }

  #gather(starts: readonly Waiter[]): Set<Waiter> {
    const found = new Set(starts)
    for (const waiter of found) {
      for (const obstacle of this.#obstacles(waiter, undefined)) {
        for (const each of this.#nextOf(obstacle)) found.add(each)
      }
    }
    return found
  }

  #reduce(stuck: Set<Waiter>): void {
    for (let before = -1; before !== stuck.size;) {
      before = stuck.size
      for (const waiter of stuck) if (this.#obstacles(waiter, stuck).length === 0) stuck.delete(waiter)
    }
  }

  #shortest(owner: Owner, starts: readonly Waiter[], stuck: ReadonlySet<Waiter>): Cycle | undefined {
    const cameFrom = new Map<Waiter, Step | undefined>()
    for (const waiter of starts) if (stuck.has(waiter)) cameFrom.set(waiter, undefined)
    for (const [waiter] of cameFrom) {
      for (const obstacle of this.#obstacles(waiter, stuck)) {
        const step = { waiter, obstacle }
        const { ahead, hold } = obstacle
        const isKept =
          hold === undefined ? obstacle.owner === owner : starts.every((start) => this.#keeps(hold, start))
        if (ahead === undefined && isKept) return buildCycle(step, cameFrom)
        for (const each of this.#nextOf(obstacle)) {
          if (stuck.has(each) && !cameFrom.has(each)) cameFrom.set(each, step)
        }
      }
    }
    return undefined
  }

  /**
   * Returns the holds, license units and earlier requests that block a waiting request. A blocker is included only if
   * it cannot go away until one of the requests in `stuck` ends. If `stuck` is undefined, every waiting request counts
   * as stuck.
   */
  #obstacles(waiter: Waiter, stuck: ReadonlySet<Waiter> | undefined): readonly Obstacle[] {
    const found: Obstacle[] = []
    this.#weight = waiter.stepWeight
    this.#steps += 1
    if (this.#steps > this.#stepsMax) return found
    const isStuck = (each: Waiter): boolean => stuck === undefined || stuck.has(each)
    for (const claim of waiter.claims) {
      this.#addObstaclesOf(claim, isStuck, found)
    }
    const lacks = waiter.lackBecauseOf((owner) => this.#isAnyStuck(nonLicenseWaitersOf(owner), isStuck))
    for (const { owner, name, product } of lacks) found.push({ owner, ahead: undefined, name, product })
    return found
  }

  #addObstaclesOf(claim: Claim, isStuck: (waiter: Waiter) => boolean, found: Obstacle[]): void {
    const name = nameOf(claim.resource.key)
    for (let hold = claim.resource.firstHold; hold !== undefined; hold = hold.nextOfResource) {
      const { owner } = hold
      if (!this.#isAnyStuck(this.#keepersOf(hold), isStuck) || !claim.isBlockedBy(hold)) continue
      found.push({ owner, hold, ahead: undefined, name, product: undefined })
    }
    for (const { waiter: ahead } of claim.ahead()) {
      if (this.#steps > this.#stepsMax) return
      if (this.#isAnyStuck([ahead], isStuck))
        found.push({ owner: ahead.owner, ahead, name, product: undefined })
    }
  }

  #keepersOf(hold: ResourceHold): Waiter[] {
    return this.#calls.mayKeep(hold, this.#keeps).filter((waiter) => this.#keeps(hold, waiter))
  }

  /**
   * Returns the waiting requests that must end before this blocker (a hold, a license unit or an earlier request) can go
   * away.
   */
  #nextOf({ owner, ahead, hold }: Obstacle): Waiter[] {
    if (ahead !== undefined) return [ahead]
    return hold === undefined ? nonLicenseWaitersOf(owner) : this.#keepersOf(hold)
  }

  /** Returns whether any of these waiting requests is stuck, which keeps its owner from releasing what it holds. */
  #isAnyStuck(waiters: readonly Waiter[], isStuck: (waiter: Waiter) => boolean): boolean {
    this.#steps += this.#weight
    // Beyond the step limit, assume that the owner can release what it holds. The search may then miss a deadlock, but
    // never reports a false one.
    return this.#steps <= this.#stepsMax && waiters.some(isStuck)
  }
}

interface Obstacle {
  /** The owner that blocks the waiting request, by holding something or by being ahead in a queue. */
  readonly owner: Owner
  /**
   * The hold on a lock or semaphore that must be released. Absent if the blocker is a license unit or a request ahead
   * in the queue.
   */
  readonly hold?: ResourceHold
  /**
   * The request ahead in the queue that must be granted first. Undefined if the blocker is a hold or a license unit.
   */
  readonly ahead: Waiter | undefined
  readonly name: string
  readonly product: number | undefined
}

interface Step {
  readonly waiter: Waiter
  readonly obstacle: Obstacle
}

/** Returns the owner's waiting requests, except those for license units. */
function nonLicenseWaitersOf(owner: Owner): Waiter[] {
  return waitersOf(owner).filter(({ hasChoice }) => !hasChoice)
}

function buildCycle(last: Step, cameFrom: ReadonlyMap<Waiter, Step | undefined>): Cycle {
  const waiters: Waiter[] = []
  const members: CycleMember[] = []
  const isBehind: boolean[] = []
  const holds: (ResourceHold | undefined)[] = []
  for (let step: Step | undefined = last; step !== undefined; step = cameFrom.get(step.waiter)) {
    const { owner } = step.waiter
    const { name, product } = step.obstacle
    waiters.push(step.waiter)
    isBehind.push(step.obstacle.ahead !== undefined)
    holds.push(step.obstacle.hold)
    const member = { session: owner.session.id, owner: owner.name, name }
    members.push(product === undefined ? member : { ...member, product })
  }
  return cycleOf(waiters.reverse(), members.reverse(), isBehind.reverse(), holds.reverse())
}
