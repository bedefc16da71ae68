import type { Cause } from '@tranca/protocol'
import { type AnyRequest, operationNamed } from '../operations.ts'
import { type ConnectOptions, type ConnectSettings, resolveConnectOptions } from '../options.ts'
import type { Timer } from '../runtime/clock.ts'
import { LeaderSearch } from '../transport/leader-search.ts'
import { hintOf, type Link, type NodeAnswer } from '../transport/link.ts'

interface Lost {
  readonly id: number
  readonly key: Uint8Array
}

/** One attempt to close a lost session: the search for the leader, the attempt's timers, and a callback for its end. */
interface Attempt {
  readonly search: LeaderSearch
  readonly timers: Timer[]
  readonly onOver: () => void
}

/**
 * Closes a session that the client already treats as lost, in case the cluster still has it. Without the close, a new
 * leader would give the session a full TTL again, and its locks and licenses would block other clients and this
 * client's next session. The close is delayed by `beginsMs`, so that the application has time to stop using the
 * session's resources.
 */
export class LostSessionCloser {
  /**
   * True once the cluster has closed the lost session, or has given another final response, for example that the
   * session does not exist.
   */
  isDone = false
  readonly #settings: ConnectSettings
  readonly #session: Lost
  readonly #closeAtMs: number
  readonly #lastsMs: number
  #attempt: Attempt | undefined
  #pendingOperation: AnyRequest['op'] = 'session.resume'
  /**
   * The id of the pending resume or close request. Responses with other ids, such as the response to `mark.show`, are
   * ignored.
   */
  #pendingId: number | undefined

  /**
   * @param times `beginsMs` is the delay before the lost session is closed. An attempt to close it stops after a
   *   further `lastsMs`, because by then a leader has expired the session itself.
   */
  constructor(
    settings: ConnectSettings,
    session: Lost,
    times: { readonly beginsMs: number; readonly lastsMs: number },
  ) {
    this.#settings = settings
    this.#session = session
    this.#closeAtMs = settings.clock.now() + times.beginsMs
    this.#lastsMs = times.lastsMs
    this.#begin(times.beginsMs, () => undefined)
  }

  /**
   * Starts a new attempt to close the lost session. Call it when a leader has been found. Resolves when the attempt
   * ends, whether or not the leader has answered.
   */
  again(): Promise<void> {
    this.stop()
    return new Promise((resolve) => (this.isDone ? resolve() : this.#begin(0, resolve)))
  }

  stop(): void {
    const attempt = this.#attempt
    if (attempt === undefined) return
    this.#attempt = undefined
    for (const timer of attempt.timers) this.#settings.clock.clearTimer(timer)
    attempt.search.close(true)
    attempt.onOver()
  }

  #begin(afterMs: number, onOver: () => void): void {
    const { clock } = this.#settings
    const search = new LeaderSearch(
      {
        onLeader: (link) => {
          const { id: session, key } = this.#session
          this.#pendingOperation = 'session.resume'
          this.#pendingId = link.nextId()
          link.send(this.#pendingId, [], { op: 'session.resume', session, key, outstanding: [] })
        },
        onLeaderGone: () => undefined,
        onAnswer: (link, answer) => this.#onAnswer(search, link, answer),
        onEvent: () => undefined,
        operationOf: (id) => (id === this.#pendingId ? operationNamed(this.#pendingOperation) : undefined),
        isWaiting: () => true,
        isBound: () => false,
      },
      { ...this.#settings, standby: false, keepAliveMs: this.#lastsMs },
    )
    const timers = [
      clock.setTimer(() => search.start(), afterMs),
      clock.setTimer(() => this.stop(), this.#untilCloseMs + this.#lastsMs),
    ]
    this.#attempt = { search, timers, onOver }
  }

  get #untilCloseMs(): number {
    return Math.max(0, Math.ceil(this.#closeAtMs - this.#settings.clock.now()))
  }

  #onAnswer(search: LeaderSearch, link: Link, answer: NodeAnswer): void {
    if (answer.id !== this.#pendingId) return
    if (answer.kind === 'refused' && retryElsewhereCauses.has(answer.cause)) {
      search.depose(link, hintOf(answer.detail.leader))
    } else if (answer.kind === 'refused' && unboundCauses.has(answer.cause)) {
      search.renew(link, 'another connection took the session over')
    } else if (answer.kind === 'ok' && this.#pendingOperation === 'session.resume') {
      const close = () => search.leader === link && this.#close(link)
      if (this.#untilCloseMs === 0) close()
      else this.#attempt?.timers.push(this.#settings.clock.setTimer(close, this.#untilCloseMs))
    } else {
      this.isDone = true
      this.stop()
    }
  }

  #close(link: Link): void {
    this.#pendingOperation = 'session.close'
    // The id of the close request must be larger than every request id that the session has used. Otherwise the cluster
    // would refuse the request as stale.
    this.#pendingId = Number.MAX_SAFE_INTEGER
    link.send(this.#pendingId, [], { op: 'session.close' })
  }
}

/**
 * Asks the cluster to close a session that a program has abandoned. The gateway calls this on behalf of that program,
 * with the program's credentials in `options`. Returns false if no leader answered in time.
 */
export async function endLostSession(
  options: ConnectOptions,
  session: Lost,
  lastsMs: number,
): Promise<boolean> {
  const lostSessionCloser = new LostSessionCloser(resolveConnectOptions(options), session, {
    beginsMs: 0,
    lastsMs,
  })
  await lostSessionCloser.again()
  return lostSessionCloser.isDone
}

const retryElsewhereCauses: ReadonlySet<string> = new Set<Cause>([
  'notLeader',
  'noLeader',
  'uncertain',
  'draining',
  'busy',
])
/**
 * The refusal causes which mean that the session is no longer bound to this connection. This can happen when a gateway
 * is closing the same session at the same time.
 */
const unboundCauses: ReadonlySet<string> = new Set<Cause>(['staleGeneration', 'noSession'])
