import { InvalidRequestError, TrancaError } from '../errors.ts'
import type { Holdings } from '../holding/holdings.ts'
import { isSingleDraw, SharedDraws } from '../numbers/shared-draws.ts'
import { type AnyRequest, answeredAs, checkEncodable, operationNamed } from '../operations.ts'
import type { SessionSettings } from '../options.ts'
import type { LeaderSearch } from '../transport/leader-search.ts'
import type { Link } from '../transport/link.ts'
import type { IdleResume } from './idle-resume.ts'
import { needing } from './needing.ts'
import { ignoreOutcome, NO_ID, Pending, type Settle } from './requests.ts'
import { endsOthers, isForSessions } from './session-operations.ts'
import { isIrreversible, mayWait, undoOf } from './undo.ts'

interface Parts {
  readonly settings: SessionSettings
  readonly holdings: Holdings
  readonly search: LeaderSearch
  readonly idleResume: IdleResume
}

/**
 * Tracks the pending requests of a session, and the responses that the client has yet to acknowledge.
 *
 * Requests get ascending ids. The cluster stores the response to a command until a later request acknowledges it, or
 * until a resume of the session does not list the command as outstanding. So a command can be sent again with its old
 * id, and is not executed twice.
 */
export class RequestTable {
  /**
   * The connection to which the session is bound. While it is set, new requests are sent immediately. While it is
   * undefined, they wait.
   */
  link: Link | undefined
  isClosing = false
  readonly #parts: Parts
  /**
   * The pending requests by id. Iteration is in the order of the ids, because a Map keeps the insertion order and ids
   * only grow.
   */
  readonly #requests = new Map<number, Pending>()
  /** For each owner, the latest `owner.release` that was sent and has no response yet. */
  readonly #ownerReleases = new Map<string, Pending>()
  readonly #draws: SharedDraws
  #lastId = 0
  /** The ids of the commands whose responses have arrived, but have not yet been acknowledged to the cluster. */
  #acks: number[] = []

  constructor(parts: Parts) {
    this.#parts = parts
    this.#draws = new SharedDraws({
      send: (pending) => void this.#enter(pending),
      undo: (pending, result) => this.undo(pending, result),
    })
  }

  get size(): number {
    return this.#requests.size + this.#draws.size
  }

  get(id: number): Pending | undefined {
    return this.#requests.get(id)
  }

  /** Returns the session's commands that were sent and have no response yet. The cluster may have executed them. */
  sentCommands(): Pending[] {
    return [...this.#requests.values()].filter(
      ({ operation, isDetached, sentMs }) => operation.kind === 'command' && !isDetached && sentMs >= 0,
    )
  }

  /**
   * Returns the ids of the outstanding commands, for a `session.resume` request. The resume makes the cluster delete
   * all other stored responses, so the pending acknowledgments are cleared.
   */
  resume(): number[] {
    this.#acks = []
    return this.sentCommands().map(({ id }) => id)
  }

  /** Sends all pending requests on a new connection, in the order of their ids. */
  sendAll(link: Link): void {
    for (const pending of [...this.#requests.values()]) this.#sendAgain(link, pending)
  }

  /**
   * Adds a request to the table of pending requests, and sends it if there is a connection. If the request is invalid,
   * rejects it and returns undefined.
   */
  add(request: AnyRequest, settle: Settle, finish?: (result: never) => unknown): Pending | undefined {
    const operation = operationNamed(request.op === 'session.call' ? answeredAs(request) : request.op)
    if (operation === undefined) {
      settle.reject(new TrancaError('unknownOperation', `there is no operation ${String(request.op)}`))
      return undefined
    }
    if (!isForSessions(operation) && request.op !== 'session.call') {
      if (request.op !== 'session.close' || !this.isClosing) {
        settle.reject(new InvalidRequestError(request.op, 'it is not an operation within a session'))
        return undefined
      }
    }
    const pending = new Pending(NO_ID, operation, request, settle, finish)
    if (request.op === 'sequence.reserve' && this.link !== undefined && isSingleDraw(request)) {
      this.#draws.add(pending)
      this.link.beforeWrite(this.#flushDraws)
      return pending
    }
    // First send the number reservations that are held back for batching, so that this request does not overtake them.
    // For example, the release of an owner must not overtake that owner's reservation.
    if (this.#draws.size > 0) this.#flushDraws()
    return this.#enter(pending)
  }

  readonly #flushDraws = (): void => this.#draws.flush(this.link !== undefined)

  #enter(pending: Pending): Pending | undefined {
    pending.id = ++this.#lastId
    try {
      if (this.link === undefined) checkEncodable(pending.request)
      else this.#send(this.link, pending)
    } catch (error) {
      pending.reject(error as Error)
      return undefined
    }
    this.#requests.set(pending.id, pending)
    if (this.link === undefined) this.#parts.idleResume.hurry()
    return pending
  }

  #send(link: Link, pending: Pending): void {
    pending.sentMs = link.send(pending.id, pending.isDetached ? [] : this.#acks, pending.request)
    if (this.#acks.length > 0 && !pending.isDetached) this.#acks = []
    if (pending.firstSent === undefined) {
      pending.firstSent = { atMs: pending.sentMs, epoch: this.#parts.holdings.epoch }
      // The operations in `endsOthers` release resources that other tasks of the same owner may hold. Notify those
      // holders in a deferred callback, because a listener could send a new request while this one is still being
      // processed.
      if (endsOthers.has(pending.request.op)) {
        this.#parts.settings.clock.defer(() => this.#parts.holdings.givesUp(pending.request))
        if (pending.request.op === 'owner.release') this.#ownerReleases.set(pending.request.owner, pending)
      }
    }
    this.#parts.search.touch(pending.sentMs)
  }

  /**
   * Sends a pending request again. If the caller has modified the request object so that it cannot be encoded, only
   * this request fails.
   */
  #sendAgain(link: Link, pending: Pending): void {
    try {
      this.#send(link, pending)
    } catch (error) {
      this.#requests.delete(pending.id)
      pending.reject(error as Error)
    }
  }

  /**
   * Rejects a request that the caller has aborted, or whose deadline has passed. Does nothing if the request was
   * already sent and cannot be undone. Any other sent command stays in the table of pending requests, so that the
   * client can release whatever the response grants.
   */
  readonly giveUp = (pending: Pending, error: Error): void => {
    if (pending.abandoned || (pending.sentMs >= 0 && isIrreversible(pending.request))) return
    pending.abandoned = true
    pending.reject(error)
    if (pending.sentMs < 0) {
      this.#requests.delete(pending.id)
      return
    }
    if (pending.operation.kind !== 'command' || pending.isDetached) this.#requests.delete(pending.id)
    else if (mayWait(pending.request)) {
      this.add({ op: 'request.cancel', request: pending.id }, ignoreOutcome)
    }
  }

  /**
   * Removes a request whose response has arrived. For a command, the next request acknowledges that response to the
   * cluster.
   */
  answered(pending: Pending): void {
    this.#requests.delete(pending.id)
    if (pending.operation.kind === 'command' && !pending.isDetached) this.#acks.push(pending.id)
    const { request } = pending
    if (request.op === 'owner.release' && this.#ownerReleases.get(request.owner) === pending)
      this.#ownerReleases.delete(request.owner)
  }

  /**
   * Marks the semaphore permits or record codes that `pending` was just granted as lost, if the client has sent an
   * `owner.release` (release all that this owner holds) after that request. The cluster has then already ended the
   * grant. The program must not release it again: such a release does not identify the grant, so it could end a later
   * grant of the same owner.
   */
  loseIfOwnerReleased(pending: Pending): void {
    const release = this.#laterOwnerRelease(pending)
    if (release !== undefined) this.#parts.holdings.givesUp(release.request)
  }

  /**
   * Releases what the cluster has granted to an aborted request. Semaphore permits are not released here if the client
   * has since sent an `owner.release`, which releases all that their owner holds.
   */
  undo(pending: Pending, result: unknown): void {
    if (this.isClosing) return
    const isReleased = this.#laterOwnerRelease(pending) !== undefined
    for (const undo of undoOf(pending.request, result)) {
      if (!(isReleased && undo.op === 'semaphore.release')) this.add(undo, ignoreOutcome)
    }
  }

  /**
   * Returns the unanswered `owner.release` (release all that an owner holds) that was sent after the given request for
   * the same owner, if there is one. Returns undefined unless the given request asks for semaphore permits, a record
   * code or a bundle (several resources at once).
   */
  #laterOwnerRelease({ id, request }: Pending): Pending | undefined {
    if (request.op !== 'semaphore.acquire' && request.op !== 'code.reserve' && request.op !== 'bundle')
      return undefined
    const release = this.#ownerReleases.get(request.owner)
    return release !== undefined && release.id > id ? release : undefined
  }

  /**
   * Sends a request again with a new id, after the cluster has refused its old id as stale. Returns false if the
   * request has reached the limit of such retries.
   *
   * The refusal means that the cluster has executed a later request and has no record of this one. If the cluster had
   * executed this request, it would have stored the response, because every resume listed the request as outstanding.
   * So the retry cannot execute the request twice.
   */
  maybeReissue(link: Link, pending: Pending): boolean {
    if (pending.reissues >= this.#parts.settings.limits.reissuesMax) return false
    this.#requests.delete(pending.id)
    if (pending.abandoned) return true
    pending.reissues++
    pending.id = ++this.#lastId
    this.#requests.set(pending.id, pending)
    this.#sendAgain(link, pending)
    return true
  }

  failAll(error: Error): void {
    const waiting = [...this.#requests.values(), ...this.#draws.take()]
    this.#requests.clear()
    for (const pending of waiting) pending.reject(needing(pending.request.op, error))
  }
}
