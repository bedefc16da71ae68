import { type Claim, type Owner, type ResourceHold, type Waiter, waitersOf } from '../graph.ts'
import { nameOf } from '../names.ts'
import { type Cycle, type CycleMember, cycleOf } from './cycle.ts'

/**
 * Looks for a circle of waits in which some requests wait for something that any of several owners could
 * give: a unit of a license. Such a waiter is stuck only if all these owners are stuck too. So the search
 * first collects all owners that may be stuck together with the new waiter. Then it removes those that can go
 * on, as long as there are any. An owner that waits for nobody is expected to return everything that it has.
 * The remaining owners wait for each other permanently, and the circle is a shortest path among them from the
 * waiter back to its owner.
 *
 * An owner that asks for locks is one thread, because the same owner can take them again. But an owner may
 * stand for all requests of a web service. So if an owner waits for a unit and already has others, it counts
 * as working with them, and blocks nobody.
 *
 * The place in the queue of a license does not count. So every circle that is found is real, but a circle
 * that only requests ahead in such a queue close ends by time-out. The same is true if the search takes too
 * many steps.
 */
export class KnotSearch {
  readonly #stepsMax: number
  #steps = 0
  /** Of the waiter whose obstacles are collected. */
  #weight = 1

  constructor(stepsMax: number) {
    this.#stepsMax = stepsMax
  }

  /** A circle from one waiter of the owner, or from any of them, back to what the owner holds. */
  find(owner: Owner, from: Waiter | undefined): Cycle | undefined {
    this.#steps = 0
    const starts = from === undefined ? waitersOf(owner) : [from]
    const stuck = this.#gather(starts)
    this.#reduce(stuck)
    return this.#steps > this.#stepsMax ? undefined : this.#shortest(owner, starts, stuck)
  }

  #gather(starts: readonly Waiter[]): Set<Waiter> {
    const found = new Set(starts)
    for (const waiter of found) {
      for (const obstacle of this.#obstacles(waiter, undefined)) {
        for (const each of nextOf(obstacle)) found.add(each)
      }
    }
    return found
  }

  #reduce(stuck: Set<Waiter>): void {
    for (let before = -1; before !== stuck.size; ) {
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
        const isKept = hold === undefined || starts.every((start) => hold.isKeptBy(start))
        if (ahead === undefined && obstacle.owner === owner && isKept) return circle(step, cameFrom)
        for (const each of nextOf(obstacle)) {
          if (stuck.has(each) && !cameFrom.has(each)) cameFrom.set(each, step)
        }
      }
    }
    return undefined
  }

  /** What holds the waiter up, as far as it is in the hands of those who are stuck, or at first of any who wait. */
  #obstacles(waiter: Waiter, stuck: ReadonlySet<Waiter> | undefined): readonly Obstacle[] {
    const found: Obstacle[] = []
    this.#weight = waiter.stepWeight
    this.#steps += 1
    if (this.#steps > this.#stepsMax) return found
    const isStuck = (each: Waiter): boolean => stuck === undefined || stuck.has(each)
    for (const claim of waiter.claims) {
      this.#addObstaclesOf(claim, isStuck, found)
    }
    const lacks = waiter.lackBecauseOf((owner) => this.#holds(threadsOf(owner), isStuck))
    for (const { owner, name, product } of lacks) found.push({ owner, ahead: undefined, name, product })
    return found
  }

  #addObstaclesOf(claim: Claim, isStuck: (waiter: Waiter) => boolean, found: Obstacle[]): void {
    const name = nameOf(claim.resource.key)
    for (let hold = claim.resource.firstHold; hold !== undefined; hold = hold.nextOfResource) {
      const { owner } = hold
      if (!this.#holds(keepersOf(hold), isStuck) || !claim.isBlockedBy(hold)) continue
      found.push({ owner, hold, ahead: undefined, name, product: undefined })
    }
    for (const { waiter: ahead } of claim.ahead()) {
      if (this.#steps > this.#stepsMax) return
      if (this.#holds([ahead], isStuck)) found.push({ owner: ahead.owner, ahead, name, product: undefined })
    }
  }

  /** Whether one of these waiters keeps its owner from giving back. */
  #holds(waiters: readonly Waiter[], isStuck: (waiter: Waiter) => boolean): boolean {
    this.#steps += this.#weight
    // Whoever is not looked at may give what it has: nothing is found then, and nothing wrong.
    return this.#steps <= this.#stepsMax && waiters.some(isStuck)
  }
}

interface Obstacle {
  /** Who must give something back. */
  readonly owner: Owner
  /** What it must give back, if that is no unit of a license. */
  readonly hold?: ResourceHold
  /** Or who must go first. */
  readonly ahead: Waiter | undefined
  readonly name: string
  readonly product: number | undefined
}

interface Step {
  readonly waiter: Waiter
  readonly obstacle: Obstacle
}

/** Those who wait for locks or permits. */
function threadsOf(owner: Owner): Waiter[] {
  return waitersOf(owner).filter(({ hasChoice }) => !hasChoice)
}

function keepersOf(hold: ResourceHold): Waiter[] {
  return waitersOf(hold.owner).filter((waiter) => hold.isKeptBy(waiter))
}

/** Whose waits keep the obstacle where it is. */
function nextOf({ owner, ahead, hold }: Obstacle): Waiter[] {
  if (ahead !== undefined) return [ahead]
  return hold === undefined ? threadsOf(owner) : keepersOf(hold)
}

function circle(last: Step, cameFrom: ReadonlyMap<Waiter, Step | undefined>): Cycle {
  const waiters: Waiter[] = []
  const members: CycleMember[] = []
  const isBehind: boolean[] = []
  for (let step: Step | undefined = last; step !== undefined; step = cameFrom.get(step.waiter)) {
    const { owner } = step.waiter
    const { name, product } = step.obstacle
    waiters.push(step.waiter)
    isBehind.push(step.obstacle.ahead !== undefined)
    const member = { session: owner.session.id, owner: owner.name, name }
    members.push(product === undefined ? member : { ...member, product })
  }
  return cycleOf(waiters.reverse(), members.reverse(), isBehind.reverse())
}
