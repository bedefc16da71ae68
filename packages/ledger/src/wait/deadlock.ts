import { type Claim, type Owner, type ResourceHold, type Waiter, waitersOf } from '../graph.ts'
import { nameOf } from '../names.ts'
import { type Cycle, type CycleMember, cycleOf } from './cycle.ts'
import { KnotSearch } from './knot.ts'

/**
 * Looks for a circle of waits. A waiter waits for the owners whose holds block its claims, and so for
 * everything that these owners wait for. In each queue where its place counts, it also waits for the requests
 * ahead of it. A circle closes at something that the owner holds, or at a request behind its waiter. The
 * search is breadth first, so it finds a shortest circle. It follows edges in the order of claims, holders,
 * and the waiters of each holder. A hold of the whole owner depends on all its waiters. A lock of one task
 * depends only on the waiters of that task (`isKeptBy`), so tasks that take one lock each are in no circle.
 * `overdue.ts` has the exception.
 *
 * A holder of permits blocks only if the claim cannot be met without its permits. So every circle that is
 * found is real, but circles through permits that any of several holders could give end by time-out. A
 * request that waits for a license can go on with any unit. If the search met such a request, a search for
 * knots follows.
 */
export class DeadlockSearch {
  readonly #stepsMax: number
  readonly #queue: Waiter[] = []
  readonly #knots: KnotSearch
  #search = 0
  #steps = 0
  /** Of the waiter whose edges are followed. */
  #weight = 1

  constructor(stepsMax: number) {
    this.#stepsMax = stepsMax
    this.#knots = new KnotSearch(stepsMax)
  }

  /** Cheap look before a new waiter's search: a circle needs someone who waits for what its owner holds. */
  canClose(owner: Owner): boolean {
    for (let held = owner.firstHolding; held !== undefined; held = held.nextOfOwner) {
      if (held.isWaitedFor) return true
    }
    return false
  }

  /** The same before a search from all waiters of the owner: or someone who stands behind one of them. */
  canCloseLate(owner: Owner): boolean {
    if (owner.firstWaiter === undefined) return false
    return this.canClose(owner) || waitersOf(owner).some(isAhead)
  }

  /** A circle through the owner's new waiter, or through any of its waiters. */
  find(owner: Owner, from: Waiter | undefined): Cycle | undefined {
    this.#steps = 0
    const starts = from === undefined ? waitersOf(owner) : [from]
    const { cycle, hasChoice } = this.#round(owner, starts)
    if (cycle !== undefined) return cycle
    if (starts.length > 1) {
      // From several at once it is not known whose place or whose lock it is at which the way ends.
      for (const start of starts) {
        const mayClose = isAhead(start) || start.within.length > 0 || start.isOverdue
        const late = mayClose ? this.#round(owner, [start]).cycle : undefined
        if (late !== undefined) return late
      }
    }
    return hasChoice ? this.#knots.find(owner, from) : undefined
  }

  #round(owner: Owner, starts: readonly Waiter[]): Round {
    this.#search += 1
    for (const start of starts) this.#add(start, undefined)
    const cycle = this.#walk(owner, starts.length === 1 ? starts[0] : undefined)
    const hasChoice = this.#queue.some((waiter) => waiter.hasChoice)
    for (const waiter of this.#queue) waiter.cameFrom = undefined
    this.#queue.length = 0
    return { cycle, hasChoice }
  }

  #walk(owner: Owner, start: Waiter | undefined): Cycle | undefined {
    const queue = this.#queue
    for (let at = 0; at < queue.length; at += 1) {
      this.#weight = queue[at]!.stepWeight
      for (const claim of queue[at]!.claims) {
        for (let hold = claim.resource.firstHold; hold !== undefined; hold = hold.nextOfResource) {
          if (this.#isTooFar()) return undefined
          if (!claim.isBlockedBy(hold)) continue
          const closes = start === undefined ? hold.owner === owner && !hold.isOfTask : hold.isKeptBy(start)
          if (closes) return circle(claim)
          this.#addKeepersOf(hold, claim)
        }
        for (const { waiter } of claim.ahead()) {
          if (this.#isTooFar()) return undefined
          if (waiter === start) return circle(claim)
          this.#add(waiter, claim)
        }
      }
    }
    return undefined
  }

  #isTooFar(): boolean {
    this.#steps += this.#weight
    return this.#steps > this.#stepsMax
  }

  #addKeepersOf(hold: ResourceHold, from: Claim): void {
    for (let waiter = hold.owner.firstWaiter; waiter !== undefined; waiter = waiter.nextOfOwner) {
      if (hold.isKeptBy(waiter)) this.#add(waiter, from)
      this.#steps += this.#weight
    }
  }

  #add(waiter: Waiter, from: Claim | undefined): void {
    if (waiter.seenBy === this.#search) return
    waiter.seenBy = this.#search
    waiter.cameFrom = from
    this.#queue.push(waiter)
  }
}

interface Round {
  readonly cycle: Cycle | undefined
  /** Someone was met who may go on with any of several units. */
  readonly hasChoice: boolean
}

function isAhead({ claims }: Waiter): boolean {
  return claims.some(({ next }) => next !== undefined)
}

/** From its last claim, at which it closes, back to the first. */
function circle(last: Claim): Cycle {
  const claims: Claim[] = []
  const members: CycleMember[] = []
  for (let claim: Claim | undefined = last; claim !== undefined; claim = claim.waiter.cameFrom) {
    const { owner } = claim.waiter
    claims.push(claim)
    members.push({ session: owner.session.id, owner: owner.name, name: nameOf(claim.resource.key) })
  }
  claims.reverse()
  const waiters = claims.map(({ waiter }) => waiter)
  const isBehind = claims.map((claim, at) => !isHeldUpBy(claim, waiters[(at + 1) % waiters.length]!))
  return cycleOf(waiters, members.reverse(), isBehind)
}

function isHeldUpBy(claim: Claim, keeper: Waiter): boolean {
  const hold = claim.resource.holdOf(keeper.owner)
  return hold !== undefined && claim.isBlockedBy(hold) && hold.isKeptBy(keeper)
}
