import { type Owner, ResourceHold, waitersOf } from '../graph.ts'
import { nameOf } from '../names.ts'
import type { Claim, Waiter } from '../waiter.ts'
import type { Calls } from './calls.ts'
import { type Cycle, type CycleMember, cycleOf } from './cycle.ts'
import { mayWaitForItself } from './dependents.ts'
import { type KeepRule, knownKeeps } from './keeps.ts'
import { KnotSearch } from './knot.ts'
import type { AheadRule } from './shortcuts.ts'

const SHORT_SEARCH_STEPS = 16

const wholeQueue: AheadRule = (claim) => claim.ahead()

/**
 * Searches for a deadlock: a cycle of waiting requests. A request waits for the owners whose holds block it, and so for
 * everything that these owners wait for. It also waits for the requests ahead of it in each queue that it may not skip.
 * A cycle is found when the search returns to a hold of the starting owner, or to the starting request. The search is
 * breadth first, so it finds a shortest cycle. It follows edges in a fixed order: by requested resource, then by
 * holder, then by that holder's waiting requests.
 *
 * The search goes from a hold to the requests that keep it, by the rule that the caller gives (`keeps.ts`). So calls
 * that take one lock each are in no cycle.
 *
 * A holder of semaphore permits blocks a request only if the request cannot be met without these permits. So every
 * cycle that is found is real, but a cycle through permits that any of several holders could release ends only by
 * timeout. A request that waits for a license can use any unit. If the search reaches such a request and finds no
 * cycle, `KnotSearch` runs next.
 */
export class DeadlockSearch {
  readonly #stepsMax: number
  readonly #queue: Waiter[] = []
  readonly #knots: KnotSearch
  readonly #calls: Calls
  /** The holds of calls that the current round has followed. One of them can have thousands of keepers. */
  readonly #followed = new Set<ResourceHold>()
  #searchId = 0
  #steps = 0
  /** The limit of the current search. */
  #stepsAllowed = 0
  #keeps = knownKeeps
  #ahead = wholeQueue
  /**
   * The cost of following one edge of the waiting request that the deadlock search is visiting. It is counted against
   * the search's step limit.
   */
  #weight = 1

  constructor(stepsMax: number, calls: Calls) {
    this.#stepsMax = stepsMax
    this.#calls = calls
    this.#knots = new KnotSearch(stepsMax, calls)
  }

  /** True if the last search has stopped at its limit of steps, and so may have missed a cycle. */
  get isExhausted(): boolean {
    return this.#steps > this.#stepsAllowed
  }

  /**
   * Returns whether any request waits for something that the owner holds. Otherwise a new wait of this owner cannot
   * close a deadlock cycle, so this cheap check saves the search.
   */
  canClose(owner: Owner): boolean {
    for (let held = owner.firstHolding; held !== undefined; held = held.nextOfOwner) {
      if (held.isWaitedFor) return true
    }
    return false
  }

  /**
   * Returns whether any existing wait of the owner can be part of a deadlock cycle, as a cheap check before the search.
   * That needs a request that waits for something the owner holds, or that is queued behind one of the owner's
   * requests.
   */
  canCloseLate(owner: Owner): boolean {
    if (owner.firstWaiter === undefined) return false
    return this.canClose(owner) || waitersOf(owner).some(hasWaiterBehind)
  }

  /**
   * Finds a deadlock cycle through the waiting request `from`, or through any waiting request of the owner that is no call
   * if `from` is undefined.
   */
  find(
    owner: Owner,
    from: Waiter | undefined,
    keeps: KeepRule,
    ahead = wholeQueue,
    stepsMax = this.#stepsMax,
  ): Cycle | undefined {
    this.#steps = 0
    this.#stepsAllowed = stepsMax
    this.#ahead = ahead
    this.#keeps = keeps
    const starts = from === undefined ? waitersOf(owner).filter(({ call }) => call === undefined) : [from]
    const { cycle, hasChoice } = this.#round(owner, starts)
    if (cycle !== undefined) return cycle
    if (starts.length > 1) {
      // Repeat the deadlock search from each of the owner's waiting requests separately. The search from all of them
      // together misses two kinds of cycle: one that returns to a request's place in a queue, and one that returns to a
      // lock held by that request's task.
      const hasTrackedLock = holdsTrackedReentrantLock(owner)
      for (const start of starts) {
        const mayKeepTracked = hasTrackedLock && start.inside?.size !== 0
        const mayClose =
          hasWaiterBehind(start) || start.within.length > 0 || start.isOverdue || mayKeepTracked
        const late = mayClose ? this.#round(owner, [start]).cycle : undefined
        if (late !== undefined) return late
      }
    }
    return hasChoice ? this.#knots.find(owner, starts, keeps) : undefined
  }

  /**
   * Like `find`, for a call. If a short search gives no result, the full one runs only if something waits for that call.
   * Otherwise each request would walk a long queue of lists, which no shortcut skips.
   */
  findForCall(call: Waiter, keeps: KeepRule, ahead: AheadRule): Cycle | undefined {
    const cycle = this.find(call.owner, call, keeps, ahead, Math.min(SHORT_SEARCH_STEPS, this.#stepsMax))
    if (cycle !== undefined || !this.isExhausted) return cycle
    if (mayWaitForItself(call, this.#calls, this.#stepsMax)) return this.find(call.owner, call, keeps, ahead)
    this.#steps = 0
    return undefined
  }

  #round(owner: Owner, starts: readonly Waiter[]): Round {
    this.#searchId += 1
    for (const start of starts) this.#add(start, undefined)
    const cycle = this.#walk(owner, starts.length === 1 ? starts[0] : undefined)
    const hasChoice = this.#queue.some((waiter) => waiter.hasChoice)
    for (const waiter of this.#queue) waiter.cameFrom = undefined
    this.#queue.length = 0
    this.#followed.clear()
    return { cycle, hasChoice }
  }

  #walk(owner: Owner, start: Waiter | undefined): Cycle | undefined {
    const queue = this.#queue
    for (let at = 0; at < queue.length; at += 1) {
      this.#weight = queue[at]!.stepWeight
      for (const claim of queue[at]!.claims) {
        for (let hold = claim.resource.firstHold; hold !== undefined; hold = hold.nextOfResource) {
          if (this.#countStepAndCheckLimit()) return undefined
          if (!claim.isBlockedBy(hold)) continue
          const closes =
            start === undefined ? hold.owner === owner && isOfWholeOwner(hold) : this.#keeps(hold, start)
          if (closes) return buildCycle(claim, this.#keeps)
          this.#addKeepersOf(hold, claim)
        }
        for (const { waiter } of this.#ahead(claim)) {
          if (this.#countStepAndCheckLimit()) return undefined
          if (waiter === start) return buildCycle(claim, this.#keeps)
          this.#add(waiter, claim)
        }
      }
    }
    return undefined
  }

  #countStepAndCheckLimit(): boolean {
    this.#steps += this.#weight
    return this.#steps > this.#stepsAllowed
  }

  #addKeepersOf(hold: ResourceHold, from: Claim): void {
    if (this.#followed.has(hold)) return
    if (hold.call !== undefined) this.#followed.add(hold)
    for (const waiter of this.#calls.mayKeep(hold, this.#keeps)) {
      if (this.#keeps(hold, waiter)) this.#add(waiter, from)
      this.#steps += this.#weight
    }
  }

  #add(waiter: Waiter, from: Claim | undefined): void {
    if (waiter.seenBy === this.#searchId) return
    waiter.seenBy = this.#searchId
    waiter.cameFrom = from
    this.#queue.push(waiter)
  }
}

interface Round {
  readonly cycle: Cycle | undefined
  /** True if the deadlock search reached a request that any of several license units can satisfy. */
  readonly hasChoice: boolean
}

function isOfWholeOwner({ call, isOfTask, isScoped }: ResourceHold): boolean {
  return call === undefined && !isOfTask && !isScoped
}

function holdsTrackedReentrantLock(owner: Owner): boolean {
  for (let held = owner.firstHolding; held !== undefined; held = held.nextOfOwner) {
    if (held instanceof ResourceHold && held.isScoped && !held.isOfTask) return true
  }
  return false
}

function hasWaiterBehind({ claims }: Waiter): boolean {
  return claims.some(({ next }) => next !== undefined)
}

/**
 * Builds the deadlock cycle that the search has found, by following the path back from the waiting request that closes
 * the cycle to the first request.
 */
function buildCycle(last: Claim, keeps: KeepRule): Cycle {
  const claims: Claim[] = []
  const members: CycleMember[] = []
  for (let claim: Claim | undefined = last; claim !== undefined; claim = claim.waiter.cameFrom) {
    const { owner } = claim.waiter
    claims.push(claim)
    members.push({ session: owner.session.id, owner: owner.name, name: nameOf(claim.resource.key) })
  }
  claims.reverse()
  const waiters = claims.map(({ waiter }) => waiter)
  const holds = claims.map((claim, at) => blockingHoldOf(claim, waiters[(at + 1) % waiters.length]!, keeps))
  const isBehind = holds.map((hold) => hold === undefined)
  return cycleOf(waiters, members.reverse(), isBehind, holds)
}

/** Returns a hold that blocks `claim`, and that `keeper` keeps. A hold that it certainly keeps is preferred. */
function blockingHoldOf(claim: Claim, keeper: Waiter, keeps: KeepRule): ResourceHold | undefined {
  let found: ResourceHold | undefined
  for (let hold = claim.resource.firstHold; hold !== undefined; hold = hold.nextOfResource) {
    if (!claim.isBlockedBy(hold) || !keeps(hold, keeper)) continue
    if (hold.isKeptBy(keeper)) return hold
    found ??= hold
  }
  return found
}
