import { strict as assert } from 'node:assert'
import type { Core } from '../core.ts'
import type { Owner, Resource, Session } from '../graph.ts'
import type { Hardlocks } from '../hardlock/hardlocks.ts'
import { type Refusal, type Result, refuse } from '../result.ts'
import { StoredAnswer } from '../session/answer.ts'
import { keepAnswer } from '../session/kept-answers.ts'
import { resultToStore } from '../stored-result.ts'
import type { Waiter, WaitQueue } from '../waiter.ts'
import { Calls } from './calls.ts'
import { Candidates } from './candidates.ts'
import { HintedCycles } from './hinted-cycles.ts'
import { Guesses } from './older-libraries/guesses.ts'
import { Passers } from './passers.ts'
import { Resolver } from './resolver.ts'

/**
 * Returns true for the refusal `namespaceBusy`. If the request has an idempotency key, that refusal must not be stored,
 * because the caller retries the request under the same key.
 */
export function isBusyRefusal(result: Result): boolean {
  return !result.ok && result.cause === 'namespaceBusy'
}

/**
 * Manages the waiting requests, and chooses which one is granted next. As long as any request has all its resources
 * free, the oldest such request is granted. Only the requests that a change may have unblocked are checked.
 */
export class Waiters {
  readonly calls = new Calls()
  readonly hinted: HintedCycles
  readonly #core: Core
  readonly #hardlocks: Hardlocks
  /**
   * The locks and semaphores that have changed, so that their waiting requests must be checked for a grant. Their order
   * has no meaning.
   */
  readonly #touched: Resource[] = []
  /** The license queues in which a waiting request may have become grantable. */
  readonly #lines: WaitQueue[] = []
  readonly #candidates = new Candidates()
  readonly #passers = new Passers()
  /**
   * The owners that need a deadlock search at the end of the current command. They already wait, and a change of their
   * holds or queue positions may have closed a cycle.
   */
  readonly #ownersToSearch: Owner[] = []
  readonly #resolver: Resolver
  readonly #guesses: Guesses
  /**
   * The waiting request that the current command has just created. If its wait ends within that command, `Ledger.apply`
   * returns the answer, instead of sending it to the answer callback.
   */
  #applying: Waiter | undefined = undefined
  #immediateResult: Result | undefined = undefined

  constructor(core: Core, hardlocks: Hardlocks) {
    this.#core = core
    this.#hardlocks = hardlocks
    this.#resolver = new Resolver(core.limits.deadlockStepsMax, this.calls, {
      markPassing: (waiter) => this.#markPassing(waiter),
      refuse: (waiter, refusal) => this.refuse(waiter, refusal),
      grantAll: () => this.#grantAll(),
    })
    this.hinted = new HintedCycles(core, this.#resolver)
    this.#guesses = new Guesses(core, this.#resolver)
  }

  /**
   * Begins the wait of a new request: adds it to its queues, and resolves any deadlock that this causes. Call it as the
   * last action of the command.
   */
  start(waiter: Waiter): void {
    this.enqueue(waiter)
    this.#core.rows.mark(waiter)
    this.#applying = waiter
    if (!this.#resolver.search.canClose(waiter.owner) && !this.calls.namesWantedLock(waiter)) return
    this.#resolver.breakCycles(waiter.owner, waiter)
    if (waiter.call === undefined) this.#guesses.started(waiter)
    this.hinted.follow(waiter)
  }

  /**
   * Adds a waiting request to its owner, its session and its queues, and sets its timer. When the ledger is restored
   * from its rows, call it for the oldest request first.
   */
  enqueue(waiter: Waiter): void {
    waiter.owner.addWaiter(waiter)
    waiter.owner.session.waiting.set(waiter.id, waiter)
    if (waiter.request !== '') waiter.owner.session.requests.set(waiter.request, waiter.id)
    for (const claim of waiter.claims) claim.resource.addClaim(claim)
    if (waiter.isPassing) this.#passers.add(waiter)
    this.calls.addWaiter(waiter)
    if (waiter.check !== undefined) this.#core.timers.set(waiter.check)
    waiter.join()
    if (Number.isFinite(waiter.deadlineMs)) this.#core.timers.set(waiter)
  }

  /** Schedules a check of the requests that wait for this lock or semaphore, because some may have become grantable. */
  touch(resource: Resource): void {
    if (resource.touched || resource.firstClaim === undefined) return
    resource.touched = true
    this.#touched.push(resource)
  }

  /** Schedules a check of the requests in this license queue, because some may have become grantable. */
  touchLine(line: WaitQueue): void {
    if (line.touched || line.isEmpty) return
    line.touched = true
    this.#lines.push(line)
  }

  /** Schedules a check of whether this waiting request can be granted, whatever its position in the queue. */
  nominate(waiter: Waiter): void {
    this.#candidates.push(waiter)
  }

  /**
   * Schedules a deadlock search for an owner that has waiting requests, because a change of its holds may have closed a
   * cycle.
   */
  suspect(owner: Owner): void {
    // Skip an owner that was just scheduled for a deadlock search, so that a release of many locks causes only one
    // search.
    if (this.#ownersToSearch.at(-1) === owner) return
    if (this.#resolver.search.canCloseLate(owner)) this.#ownersToSearch.push(owner)
  }

  /** Ends a waiting request with a refusal. */
  refuse(waiter: Waiter, refusal: Refusal): void {
    this.#dequeue(waiter)
    for (const claim of waiter.claims) claim.resource.vanishIfIdle()
    this.#complete(waiter, refusal)
  }

  /** Ends the wait of a command that waited for a background job, and answers it with the result of its execution. */
  answer(waiter: Waiter, result: Result): void {
    this.#dequeue(waiter)
    this.#complete(waiter, result)
  }

  timeout(waiter: Waiter): void {
    if (!this.#guesses.isOver(waiter)) return
    this.refuse(waiter, this.#isBlockedByHardlock(waiter) ? refuse('noHardlock') : waiter.timeout())
  }

  /** Returns whether a waiting request can be granted now. */
  canGo(waiter: Waiter): boolean {
    return !this.#isBlockedByHardlock(waiter) && waiter.isFree()
  }

  /**
   * Returns true if the request must get no grant because the cluster has been without a hardlock (USB or TPM key) for
   * too long. The request keeps its place in the queue until a hardlock is back or the wait times out. License
   * check-outs have a separate rule.
   */
  #isBlockedByHardlock(waiter: Waiter): boolean {
    return this.#hardlocks.isOver && !waiter.hasChoice
  }

  /**
   * Stores the answer of a request, so that a retry gets the same answer. The answer is kept until the client
   * acknowledges it or, if the request has an idempotency key, until it expires.
   */
  remember(session: Session, id: number, body: number, result: Result, request = ''): void {
    const stored = resultToStore(result)
    const answer = new StoredAnswer(session.id, id, {
      body,
      result: stored,
      request,
      atMs: this.#core.timeMs,
    })
    session.answers.add(answer)
    if (answer.bytes + answer.extraBytes > 0) session.countAnswer(answer, 1)
    if (request !== '') keepAnswer(session, answer)
    this.#core.rows.mark(answer)
  }

  /**
   * Grants all waiting requests that have become grantable, and runs the scheduled deadlock searches. It is called
   * after every command, timer and job step.
   */
  settle(): void {
    for (;;) {
      const isSettled =
        this.#touched.length === 0 && this.#lines.length === 0 && this.#ownersToSearch.length === 0
      if (isSettled && this.#candidates.isEmpty) return
      this.#grantAll()
      const suspect = this.#ownersToSearch.shift()
      if (suspect === undefined) continue
      this.#resolver.breakCycles(suspect, undefined)
      this.hinted.followAllOf(suspect)
    }
  }

  /**
   * Returns the result of the current command if it began to wait and was then granted or refused within the same
   * command. Returns undefined if it still waits.
   */
  takeEarly(): Result | undefined {
    const early = this.#immediateResult
    this.#applying = undefined
    this.#immediateResult = undefined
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

  /**
   * Schedules a check of the requests that may get this resource next: the head of its queue, and those whose position
   * does not matter. These are the requests of its only holder, if that can re-enter, and the requests that may overtake the queue.
   */
  #nominate(resource: Resource): void {
    if (resource.firstClaim !== undefined) this.#candidates.push(resource.firstClaim.waiter)
    const only = resource.holdCount === 1 ? resource.firstHold : undefined
    if (only !== undefined && only.call === undefined) this.#nominateAllOf(only.owner)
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
    // The waiting requests of a session are removed when the session ends. This assertion is a second check that an
    // ended session gets no grant (invariant O3).
    assert(owner.session.alive, `request ${waiter.id} of the ended session ${owner.session.id} still waits`)
    const owners = owner.session.owners
    const isFirstHold = waiter.isPassing || waiter.claims.some((claim) => claim.queues())
    this.#dequeue(waiter)
    // Put the owner back into its session. Removing its last waiting request may have deleted it, and it is about to
    // hold something again.
    owners.set(owner.name, owner)
    this.#complete(waiter, waiter.take())
    if (owner.firstWaiter === undefined) return
    // Find out whether other requests wait for a lock that was just granted. Some may be from the same owner. These can
    // then re-enter the lock without waiting for their turn, so they must be checked for a grant.
    const isWanted = waiter.claims.some(({ resource }) => resource.firstClaim !== undefined)
    if (waiter.call === undefined) {
      if (isFirstHold && isWanted) this.#nominateAllOf(owner)
      this.suspect(owner)
    } else if (isWanted && (waiter.call === 'handle' || owner.otherWaitCount > 0)) {
      // The new lock is a hint for requests of its owner that already wait, and so may have closed a cycle.
      this.hinted.checkLater(owner)
    }
  }

  #dequeue(waiter: Waiter): void {
    this.#core.timers.clear(waiter)
    this.#core.rows.remove(waiter)
    waiter.owner.session.waiting.delete(waiter.id)
    waiter.owner.removeWaiter(waiter)
    waiter.leave()
    this.calls.removeWaiter(waiter)
    if (waiter.check !== undefined) this.#core.timers.clear(waiter.check)
    if (waiter.isPassing) this.#passers.remove(waiter)
    for (const claim of waiter.claims) {
      const { resource } = claim
      const wasFirst = resource.firstClaim === claim
      resource.removeClaim(claim)
      this.#resolver.shortcuts.forget(claim)
      // If the removed request was first in the queue, check the new first request for a grant, and those that overtake
      // only a part of the queue. The others either still wait behind it, or were not blocked by the removed request.
      if (!wasFirst || resource.firstClaim === undefined) continue
      this.#candidates.push(resource.firstClaim.waiter)
      for (const passer of this.#passers.at(resource) ?? [])
        if (passer.passesFrom > 0) this.#candidates.push(passer)
    }
  }

  #complete(waiter: Waiter, result: Result): void {
    if (waiter === this.#applying) {
      this.#immediateResult = result
      return
    }
    const { session } = waiter.owner
    if (waiter.request !== '' && isBusyRefusal(result)) session.requests.delete(waiter.request)
    else if (session.alive) this.remember(session, waiter.id, waiter.body, result, waiter.request)
    this.#core.sink.answer(session.id, waiter.id, result)
  }

  #markPassing(waiter: Waiter): void {
    waiter.isPassing = true
    this.#passers.add(waiter)
    this.#core.rows.mark(waiter)
    this.#candidates.push(waiter)
  }
}
