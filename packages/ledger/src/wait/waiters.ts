import { strict as assert } from 'node:assert'
import type { Core } from '../core.ts'
import type { Line, Owner, Resource, Session, Waiter } from '../graph.ts'
import type { Hardlocks } from '../hardlock/hardlocks.ts'
import { PASSING_LEVEL } from '../levels.ts'
import { type Refusal, type Result, refuse } from '../result.ts'
import { Answer } from '../session/answer.ts'
import { keepAnswer } from '../session/kept-answers.ts'
import { resultToStore } from '../stored-result.ts'
import { Candidates } from './candidates.ts'
import { DeadlockSearch } from './deadlock.ts'
import { Passers, withOwnAhead } from './passers.ts'

/** A caller that finds the namespace busy repeats the request under the same key, so this answer is not kept. */
export function isRepeatable(result: Result): boolean {
  return !result.ok && result.cause === 'namespaceBusy'
}

/**
 * Requests that wait, and the choice of the next one to go on. The rule: while the claims of some waiter are
 * all free, the waiter with the smallest order gets its grant. The search looks only at waiters that a change
 * may have freed.
 */
export class Waiters {
  readonly #core: Core
  readonly #hardlocks: Hardlocks
  /** Resources of which something was given back, in no meaningful order. */
  readonly #touched: Resource[] = []
  /** Lines in which someone may go on now. */
  readonly #lines: Line[] = []
  readonly #candidates = new Candidates()
  readonly #passers = new Passers()
  /** Owners that wait, and in this step came to hold or queue otherwise: that closes a circle late. */
  readonly #suspects: Owner[] = []
  readonly #search: DeadlockSearch
  /** The request being applied: it is answered by apply's return, not through the sink. */
  #applying: Waiter | undefined = undefined
  #early: Result | undefined = undefined

  constructor(core: Core, hardlocks: Hardlocks) {
    this.#core = core
    this.#hardlocks = hardlocks
    this.#search = new DeadlockSearch(core.limits.deadlockStepsMax)
  }

  /** The last step of a request that must wait. */
  start(waiter: Waiter): void {
    this.enqueue(waiter)
    this.#core.rows.mark(waiter)
    this.#applying = waiter
    if (this.#search.canClose(waiter.owner)) this.#breakCycles(waiter.owner, waiter)
  }

  /** Also for restore, in the order of the waiters. */
  enqueue(waiter: Waiter): void {
    waiter.owner.addWaiter(waiter)
    waiter.owner.session.waiting.set(waiter.id, waiter)
    if (waiter.request !== '') waiter.owner.session.requests.set(waiter.request, waiter.id)
    for (const claim of waiter.claims) claim.resource.addClaim(claim)
    if (waiter.isPassing) this.#passers.add(waiter)
    waiter.join()
    if (Number.isFinite(waiter.deadlineMs)) this.#core.timers.set(waiter)
  }

  /** Says that waiters of the resource may be free now. */
  touch(resource: Resource): void {
    if (resource.touched || resource.firstClaim === undefined) return
    resource.touched = true
    this.#touched.push(resource)
  }

  /** Says that those who wait in the line may be free now. */
  touchLine(line: Line): void {
    if (line.touched || line.isEmpty) return
    line.touched = true
    this.#lines.push(line)
  }

  /** Says that this waiter may be free now, whatever its place. */
  nominate(waiter: Waiter): void {
    this.#candidates.push(waiter)
  }

  /** Says that the owner may wait for itself now, if it waits. */
  suspect(owner: Owner): void {
    // A release of many names needs one search.
    if (this.#suspects.at(-1) === owner) return
    if (this.#search.canCloseLate(owner)) this.#suspects.push(owner)
  }

  /** Ends a wait without a grant. */
  refuse(waiter: Waiter, refusal: Refusal): void {
    this.#dequeue(waiter)
    for (const claim of waiter.claims) claim.resource.vanishIfIdle()
    this.#complete(waiter, refusal)
  }

  /** Ends a wait without claims with the result of its command. */
  answer(waiter: Waiter, result: Result): void {
    this.#dequeue(waiter)
    this.#complete(waiter, result)
  }

  timeout(waiter: Waiter): void {
    if (waiter.waitMs < 0) this.#markOverdue(waiter)
    else this.refuse(waiter, this.#isClosedFor(waiter) ? refuse('noHardlock') : waiter.timeout())
  }

  #markOverdue(waiter: Waiter): void {
    waiter.isOverdue = true
    waiter.deadlineMs = Number.POSITIVE_INFINITY
    this.#core.rows.mark(waiter)
    this.#breakCycles(waiter.owner, waiter)
  }

  /** Whether nothing stands against it any more. */
  canGo(waiter: Waiter): boolean {
    return !this.#isClosedFor(waiter) && waiter.isFree()
  }

  /**
   * The cluster was without a hardlock for too long: whoever waits keeps the place, and gets nothing until there is one.
   * Check-outs have a rule of their own.
   */
  #isClosedFor(waiter: Waiter): boolean {
    return this.#hardlocks.isOverForWaiters && !waiter.hasChoice
  }

  /** Stores the answer until the client acknowledges it. */
  remember(session: Session, id: number, body: number, result: Result, request = ''): void {
    const stored = resultToStore(result, this.#core.level)
    const answer = new Answer(session.id, id, { body, result: stored, request, atMs: this.#core.timeMs })
    session.answers.add(answer)
    if (answer.bytes + answer.extraBytes > 0) session.countAnswer(answer, 1)
    if (request !== '') keepAnswer(session, answer)
    this.#core.rows.mark(answer)
  }

  /** Grants whatever the step has freed. Runs at the end of every step. */
  settle(): void {
    for (;;) {
      const isSettled = this.#touched.length === 0 && this.#lines.length === 0 && this.#suspects.length === 0
      if (isSettled && this.#candidates.isEmpty) return
      this.#grantAll()
      const suspect = this.#suspects.shift()
      if (suspect !== undefined) this.#breakCycles(suspect, undefined)
    }
  }

  /** What became of the request being applied, if it did not stay waiting. */
  takeEarly(): Result | undefined {
    const early = this.#early
    this.#applying = undefined
    this.#early = undefined
    return early
  }

  #grantAll(): void {
    for (;;) {
      for (let resource = this.#touched.pop(); resource !== undefined; resource = this.#touched.pop()) {
        resource.touched = false
        this.#nominate(resource)
      }
      for (let line = this.#lines.pop(); line !== undefined; line = this.#lines.pop()) {
        line.touched = false
        const next = line.nominate()
        if (next !== undefined) this.#candidates.push(next)
      }
      const waiter = this.#candidates.pop()
      if (waiter === undefined) return
      if (!waiter.gone && this.canGo(waiter)) this.#grant(waiter)
    }
  }

  /** The head of the queue; and the sole holder's own waiters and those that pass, whose place does not matter. */
  #nominate(resource: Resource): void {
    if (resource.firstClaim !== undefined) this.#candidates.push(resource.firstClaim.waiter)
    if (resource.holdCount === 1) this.#nominateAllOf(resource.firstHold!.owner)
    const passers = this.#passers.at(resource)
    if (passers !== undefined) for (const waiter of passers) this.#candidates.push(waiter)
  }

  #nominateAllOf(owner: Owner): void {
    for (let waiter = owner.firstWaiter; waiter !== undefined; waiter = waiter.nextOfOwner) {
      this.#candidates.push(waiter)
    }
  }

  #grant(waiter: Waiter): void {
    const { owner } = waiter
    // A session takes its waiters along when it ends; this is the second look (O3).
    assert(owner.session.alive, `request ${waiter.id} of the ended session ${owner.session.id} still waits`)
    const owners = owner.session.owners
    const isFirstHold = waiter.isPassing || waiter.claims.some((claim) => claim.queues())
    this.#dequeue(waiter)
    // The owner may have vanished with its last wait; it holds again in this very step.
    owners.set(owner.name, owner)
    this.#complete(waiter, waiter.take())
    if (owner.firstWaiter === undefined) return
    // What it holds from now on it may take again, ahead of the queue.
    const isWanted = waiter.claims.some(({ resource }) => resource.firstClaim !== undefined)
    if (isFirstHold && isWanted) this.#nominateAllOf(owner)
    this.suspect(owner)
  }

  #dequeue(waiter: Waiter): void {
    this.#core.timers.clear(waiter)
    this.#core.rows.remove(waiter)
    waiter.owner.session.waiting.delete(waiter.id)
    waiter.owner.removeWaiter(waiter)
    waiter.leave()
    if (waiter.isPassing) this.#passers.remove(waiter)
    for (const claim of waiter.claims) {
      const { resource } = claim
      const wasFirst = resource.firstClaim === claim
      resource.removeClaim(claim)
      // For whoever holds it, a place in the queue does not matter: only the next one may go on because of this.
      if (wasFirst && resource.firstClaim !== undefined) this.#candidates.push(resource.firstClaim.waiter)
    }
  }

  #complete(waiter: Waiter, result: Result): void {
    if (waiter === this.#applying) {
      this.#early = result
      return
    }
    const { session } = waiter.owner
    if (waiter.request !== '' && isRepeatable(result)) session.requests.delete(waiter.request)
    else if (session.alive) this.remember(session, waiter.id, waiter.body, result, waiter.request)
    this.#core.sink.answer(session.id, waiter.id, result)
  }

  /**
   * As long as the owner waits in a circle, through its new waiter or through any: a request passes its queues,
   * or else one victim is refused, and the others go on.
   */
  #breakCycles(owner: Owner, waiter: Waiter | undefined): void {
    while (waiter?.gone !== true) {
      const cycle = this.#search.find(owner, waiter)
      if (cycle === undefined) return
      if (cycle.passer !== undefined && this.#core.level >= PASSING_LEVEL) this.#letPass(cycle.passer)
      else this.refuse(cycle.victim, cycle.victim.deadlock(cycle.members))
      this.#grantAll()
    }
  }

  #letPass(passer: Waiter): void {
    for (const waiter of withOwnAhead(passer)) {
      if (waiter.isPassing) continue
      waiter.isPassing = true
      this.#passers.add(waiter)
      this.#core.rows.mark(waiter)
      this.#candidates.push(waiter)
    }
  }
}
