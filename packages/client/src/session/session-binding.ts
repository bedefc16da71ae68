import { limits, nodeCauses, type ServerEvent } from '@tranca/protocol'
import { BadAnswerError, ClosedError, type LossReason, RefusedError, SessionLostError } from '../errors.ts'
import type { Holdings } from '../holding/holdings.ts'
import { type AnyOperation, type AnyRequest, operationNamed, type ResultOf } from '../operations.ts'
import type { SessionSettings } from '../options.ts'
import { LeaderSearch } from '../transport/leader-search.ts'
import { hintOf, type Link, type NodeAnswer } from '../transport/link.ts'
import { refusalOfOldMember } from '../transport/old-member.ts'
import { Deadline } from './deadline.ts'
import { IdleResume } from './idle-resume.ts'
import { LostSessionCloser } from './lost-session-closer.ts'
import { RequestTable } from './request-table.ts'
import { ignoreOutcome, type Pending } from './requests.ts'
import type { SessionEvents, SessionStatus, Taken } from './session-events.ts'

const REVOKED = "an administrator has revoked this client's certificate or token"
/**
 * For this long after the cluster has refused a session because the certificate or token has too many, timeout errors
 * name that limit as their cause. The client retries sooner, so the time does not run out while the refusals continue.
 */
const LIMIT_KEPT_MS = 10_000

interface Listener {
  tell<K extends keyof SessionEvents>(event: K, ...args: SessionEvents[K]): void
  /** Called when the session has ended, after all its pending requests have been rejected. */
  onEnd(error: Error): void
}

/**
 * Binds a session to the connection of each successive leader, and decides when the session is lost.
 *
 * After a broken connection, the session is resumed on a new connection, with a list of all outstanding requests. These
 * requests are then sent again, in order, with their old ids. The cluster executes the requests that it has not
 * executed yet, and repeats its stored responses for the others.
 */
export class SessionBinding {
  readonly search: LeaderSearch
  readonly requests: RequestTable
  readonly opened: Promise<void>
  status: SessionStatus = 'opening'
  deadline: Deadline | undefined
  session = 0
  generation = 0
  /** The error with which the session ended, or undefined if the session has not ended. */
  end: Error | undefined
  /**
   * The background job that closes a lost session at the cluster. Before this session opens, the job is for the
   * client's previous session. After this session is lost, the job is for this session.
   */
  lostSessionCloser: LostSessionCloser | undefined
  readonly #settings: SessionSettings
  readonly #holdings: Holdings
  readonly #listener: Listener
  readonly #idleResume: IdleResume
  readonly #key: Uint8Array
  #openedSettle = ignoreOutcome
  /** The pending `session.open` or `session.resume` request, if there is one. */
  #binding: { readonly id: number; readonly sentMs: number; readonly operation: AnyOperation } | undefined
  #takeovers = 0
  #isProofAsked = false
  #limitRefusal: { readonly reason: string; readonly untilMs: number } | undefined

  constructor(settings: SessionSettings, holdings: Holdings, listener: Listener, before?: LostSessionCloser) {
    this.lostSessionCloser = before
    this.#settings = settings
    this.#holdings = holdings
    this.#listener = listener
    this.#key = Uint8Array.from(settings.random.bytes(limits.sessionKeySize))
    this.opened = new Promise((resolve, reject) => {
      this.#openedSettle = { resolve: () => resolve(), reject }
    })
    this.opened.catch(() => undefined)
    this.#idleResume = new IdleResume(
      settings,
      (link) => this.#bind(link),
      () => this.search.start(),
    )
    this.search = new LeaderSearch(
      {
        onLeader: (link) => this.#onLeader(link),
        onLeaderGone: (error) => this.#unbind(error),
        onAnswer: (link, answer) => this.#onAnswer(link, answer),
        onEvent: (event) => this.#onEvent(event),
        onDenied: (refusal) => this.#onDenied(refusal),
        operationOf: (id) => {
          if (this.#binding?.id === id) return this.#binding.operation
          return this.requests.link === undefined ? undefined : this.requests.get(id)?.operation
        },
        isWaiting: () =>
          this.#binding !== undefined || this.requests.size > 0 || this.lostSessionCloser !== undefined,
        isBound: () => false,
        isIdle: () => this.status === 'uncertain' && this.requests.size === 0,
        passiveUntilMs: () => this.#idleResume.turnAtMs,
      },
      { ...settings, keepAliveMs: Number.POSITIVE_INFINITY },
    )
    this.requests = new RequestTable({
      settings,
      holdings,
      search: this.search,
      idleResume: this.#idleResume,
    })
  }

  /** A sentence that names the credential's limit of sessions, while that limit keeps this session from opening. */
  get reachedLimit(): string | undefined {
    const refusal = this.status === 'opening' ? this.#limitRefusal : undefined
    return refusal !== undefined && this.#settings.clock.now() < refusal.untilMs ? refusal.reason : undefined
  }

  /** Asks the cluster to close the session, and resolves when the cluster has done so. */
  close(error: Error): Promise<void> {
    return new Promise((resolve, reject) => {
      // If no request to open the session is pending or has succeeded, there is nothing to close at the cluster.
      if (this.status === 'opening' && this.#binding === undefined) resolve()
      else this.requests.add({ op: 'session.close' }, { resolve: () => resolve(this.finish(error)), reject })
    })
  }

  #onLeader(link: Link): void {
    const refusal = refusalOfOldMember(link, this.session === 0 ? 'session.open' : 'session.resume')
    if (refusal !== undefined) this.#endRefused(refusal)
    else if (this.requests.size > 0) this.#bind(link)
    else this.#idleResume.begin(link, this.deadline?.remainingMs ?? 0)
  }

  /** Ends the session after a final refusal to open or to resume it. */
  #endRefused(error: RefusedError): void {
    if (this.session === 0) this.finish(error)
    else this.#lose('expired', `the session could not be resumed: ${error.code}`, error)
  }

  #bind(link: Link): void {
    if (this.lostSessionCloser === undefined) this.#sendOpenOrResume(link)
    else void this.#openAfter(this.lostSessionCloser, link)
  }

  /**
   * Closes the client's previous, lost session at the cluster, and then opens this session. The resources of the lost
   * session must be free before the new session requests any.
   */
  async #openAfter(lostSessionCloser: LostSessionCloser, link: Link): Promise<void> {
    await lostSessionCloser.again()
    if (this.search.leader !== link) return
    // The previous session is gone even if its close request got no response, because this leader has had enough time
    // to expire it.
    this.lostSessionCloser = undefined
    this.#sendOpenOrResume(link)
  }

  #sendOpenOrResume(link: Link): void {
    const opening = this.session === 0
    const { namespace, client, installation, ttlMs, lockDelayMs, codesMax } = this.#settings
    const key = this.#key
    const request: AnyRequest = opening
      ? { op: 'session.open', key, namespace, client, installation, ttlMs, lockDelayMs, codesMax }
      : { op: 'session.resume', session: this.session, key, outstanding: this.requests.resume() }
    const id = link.nextId()
    const sentMs = link.send(id, [], request)
    this.#binding = { id, sentMs, operation: operationNamed(request.op)! }
    this.search.touch(sentMs)
  }

  #unbind(error: Error): void {
    this.#idleResume.cancel()
    this.requests.link = undefined
    this.#binding = undefined
    if (this.status !== 'live') return
    this.status = 'uncertain'
    if (this.requests.size === 0) this.#idleResume.takeTurn(this.deadline?.remainingMs ?? 0)
    this.#listener.tell('uncertain', error)
  }

  #onAnswer(link: Link, answer: NodeAnswer): void {
    // If the response arrives after the session's deadline, the session is lost. The response is ignored, even if it
    // grants a resource.
    if (this.deadline?.isOverAt(link.heardMs)) {
      this.loseByDeadline()
      return
    }
    if (this.#binding !== undefined) {
      if (answer.id === this.#binding.id) this.#onBindAnswer(link, answer, this.#binding.sentMs)
      return
    }
    const pending = this.requests.get(answer.id)
    if (pending === undefined || link !== this.requests.link) return
    if (answer.kind === 'refused') {
      this.#onRefusal(link, pending, answer)
      return
    }
    this.#answered(pending)
    if (!pending.isDetached) this.deadline?.prove(pending.sentMs)
    this.#holdings.done(pending.request, pending.firstSent)
    if (answer.kind === 'unreadable') pending.reject(new BadAnswerError(pending.request.op, answer.detail))
    else if (pending.abandoned) this.requests.undo(pending, answer.value)
    else pending.resolve(answer.value)
    this.requests.loseIfOwnerReleased(pending)
  }

  #answered(pending: Pending): void {
    this.requests.answered(pending)
    this.#takeovers = 0
  }

  /**
   * Asks the cluster whether it still has the session, after a long time without requests. The response extends the
   * session's deadline. This uses a read instead of a ping, because a deposed leader that has not noticed its
   * replacement still answers pings, but no reads. A read is enough even if the leader fails afterwards, because a new
   * leader restarts the session's TTL.
   */
  #askForProof(): void {
    if (this.requests.link === undefined || this.#isProofAsked) return
    this.#isProofAsked = true
    const done = () => {
      this.#isProofAsked = false
    }
    this.requests.add({ op: 'session.get', session: this.session }, { resolve: done, reject: done })
  }

  #onRefusal(link: Link, pending: Pending, answer: Refusal): void {
    switch (answer.cause) {
      case 'notLeader':
      case 'noLeader':
      case 'uncertain':
      case 'draining':
        // The node is not the leader, and the refused request stays pending for the next leader. Close this connection,
        // so that no later request can overtake the refused one.
        this.search.depose(link, hintOf(answer.detail.leader))
        return
      case 'noSession':
        this.search.renew(link, 'the node does not know the session of this connection')
        return
      case 'staleGeneration':
        this.#onTakenOver(link)
        return
      case 'sessionUnknown':
        if (pending.isDetached) break
        this.#onUnknown()
        return
      case 'staleRequest':
        if (this.requests.maybeReissue(link, pending)) return
        break
      default:
    }
    this.#answered(pending)
    const { isDetached, operation, request } = pending
    if (!isDetached && !Object.hasOwn(nodeCauses, answer.cause)) this.deadline?.prove(pending.sentMs)
    pending.reject(new RefusedError(isDetached ? operation.name : request.op, answer.cause, answer.detail))
    this.#holdings.refused(pending.request, answer.cause)
  }

  #onUnknown(): void {
    // The cluster does not have the session. If the client was closing the session, the close succeeded and only its
    // response was lost.
    if (this.requests.isClosing) this.finish(new ClosedError('the session was closed'))
    else this.#lose('expired', 'the cluster has no such session any more')
  }

  #onTakenOver(link: Link): void {
    if (++this.#takeovers > this.#settings.limits.takeoversMax) {
      this.#lose('takenOver', 'another connection keeps taking this session over')
    } else this.search.renew(link, 'another connection took the session over')
  }

  #onBindAnswer(link: Link, answer: NodeAnswer, sentMs: number): void {
    if (answer.kind === 'refused') {
      this.#onBindRefusal(link, answer)
      return
    }
    if (answer.kind === 'unreadable') {
      this.search.renew(link, 'the answer to open or resume cannot be read')
      return
    }
    const opening = this.session === 0
    const result = answer.value as ResultOf<'session.open'>
    this.#binding = undefined
    this.requests.link = link
    this.session = result.session
    this.generation = result.generation
    this.status = 'live'
    if (this.deadline === undefined) this.#startDeadline(sentMs, result.ttlMs)
    else this.deadline.prove(sentMs)
    if (!opening) this.#holdings.resumed(this.requests.sentCommands().map(({ request }) => request))
    this.requests.sendAll(link)
    this.search.settle()
    this.#openedSettle.resolve(undefined)
    this.#listener.tell('leader', this.search.leaderHint ?? { node: link.node, address: link.address })
    if (!opening) this.#listener.tell('resumed')
  }

  #onBindRefusal(link: Link, answer: Refusal): void {
    const { cause, detail } = answer
    // The credential has reached its limit of sessions. Try again after a pause, because other sessions may end.
    if (cause === 'busy' && detail.field === 'sessions') {
      const reason = `this certificate or token has reached its limit of ${detail.max} sessions`
      this.#limitRefusal = { reason, untilMs: this.#settings.clock.now() + LIMIT_KEPT_MS }
      this.search.renew(link, reason)
      this.#listener.tell('limitReached')
      return
    }
    switch (cause) {
      case 'notLeader':
      case 'noLeader':
      case 'uncertain':
      case 'draining':
      case 'busy':
        this.search.depose(link, hintOf(detail.leader))
        return
      case 'sessionUnknown':
        this.#onUnknown()
        return
      default: {
        const name = this.session === 0 ? 'session.open' : 'session.resume'
        this.#endRefused(new RefusedError(name, cause, detail))
      }
    }
  }

  #startDeadline(sentMs: number, ttlMs: number): void {
    const { clock, marginMs, riskMs } = this.#settings
    this.deadline = new Deadline(sentMs, {
      clock,
      ttlMs,
      marginMs,
      riskMs,
      onStale: () => this.#askForProof(),
      onRisk: (remainingMs) => this.#listener.tell('atRisk', remainingMs),
      onLost: () => this.loseByDeadline(),
      onSlept: (sleptMs) => this.#holdings.slept(sleptMs),
    })
  }

  #onEvent(event: ServerEvent): void {
    if (event.event === 'taken' && event.session === this.session) {
      const { kind, name, owner, reason } = event
      this.#holdings.taken(event)
      this.#listener.tell('taken', { kind: kind as Taken['kind'], name, owner, reason })
    }
    if (event.event === 'revoked' && event.session === this.session) this.#holdings.revoked(event)
    if (event.event !== 'sessionLost' || event.session !== this.session) return
    if (event.reason === 'revoked' && !this.requests.isClosing) this.#lose('revoked', REVOKED)
    else if (event.reason === 'setBack' && !this.requests.isClosing) {
      this.#lose('expired', 'the cluster was set back to older data')
    } else if (event.reason === 'ended' && !this.requests.isClosing) {
      this.#lose('expired', 'an administrator ended the session')
    } else if (event.reason !== 'resumed') this.#onUnknown()
    else if (this.requests.link !== undefined) this.#onTakenOver(this.requests.link)
  }

  #onDenied(refusal: RefusedError): void {
    if (refusal.detail.isFinal !== true) return
    if (this.requests.isClosing) this.finish(new ClosedError('the session was closed'))
    else if (this.session === 0) this.finish(refusal)
    else this.#lose('revoked', REVOKED, refusal)
  }

  #lose(reason: LossReason, message: string, cause?: unknown): void {
    if (this.end !== undefined) return
    const error = new SessionLostError(
      reason,
      message,
      cause,
      reason === 'deadline' ? this.search.reports() : undefined,
    )
    // If the client's own deadline for the session has passed, the cluster may still have the session, so create a job
    // that closes it there. Do so before calling `finish`, which may start the next session: that session must wait for
    // the job.
    if (reason === 'deadline') {
      const session = { id: this.session, key: this.#key }
      // Delay the close of the lost session by the safety margin plus the lock-delay (the time for which a dead
      // session's locks stay blocked). Work under a lock may still be running, so the close must not free the locks
      // early.
      const { marginMs, lockDelayMs, ttlMs: lastsMs } = this.#settings
      this.lostSessionCloser = new LostSessionCloser(this.#settings, session, {
        beginsMs: marginMs + lockDelayMs,
        lastsMs,
      })
    }
    this.finish(error)
    this.#listener.tell('lost', error)
  }

  loseByDeadline(): void {
    if (this.end !== undefined) return
    const { ttlMs, marginMs } = this.#settings
    const since = this.deadline?.hasSlept ? 'since this machine slept' : `for ${ttlMs - marginMs} ms`
    this.#lose('deadline', `the cluster has not answered ${since} (${this.search.describe()})`)
  }

  finish(error: Error): void {
    if (this.end !== undefined) return
    this.end = error
    this.status = 'ended'
    this.requests.link = undefined
    this.#binding = undefined
    this.deadline?.stop()
    this.#idleResume.cancel()
    this.search.close(true)
    this.requests.failAll(error)
    this.#openedSettle.reject(error)
    this.#listener.onEnd(error)
  }
}

type Refusal = Extract<NodeAnswer, { kind: 'refused' }>
