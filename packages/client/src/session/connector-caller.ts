import { setMaxListeners } from 'node:events'
import type { EmergencyMode } from '../emergency/mode.ts'
import { ClosedError, QueueFullError, RefusedError, SessionLostError, TrancaError } from '../errors.ts'
import type { Holdings } from '../holding/holdings.ts'
import type { AnyRequest, OperationName, RequestOf, ResultOf } from '../operations.ts'
import { anySignal } from '../runtime/any-signal.ts'
import type { Clock } from '../runtime/clock.ts'
import { Countdown, READ_MS } from '../runtime/countdown.ts'
import { checkCallOptions } from './call-options.ts'
import type { Caller, CallOptions, Committed } from './caller.ts'
import type { Session } from './session.ts'
import type { SessionSeries } from './sessions.ts'

type Finish = (result: never) => unknown

interface Settings {
  readonly namespace: string
  readonly clock: Clock
  readonly patienceMs: number
  readonly waitingMax: number
  readonly mode: EmergencyMode | undefined
}

/**
 * Sends each call of a connector through its current session. While no session is open, a call waits for one for a
 * limited time.
 */
export class ConnectorCaller implements Caller {
  readonly namespace: string
  readonly confirmations = {
    add: (number: Committed): boolean => this.#sessions.current().confirmations.add(number),
    flush: (): void => this.#sessions.current().confirmations.flush(),
  }
  readonly #sessions: SessionSeries
  readonly #settings: Settings
  readonly #closed = new AbortController()
  readonly #waiting = new Set<AbortController>()

  constructor(sessions: SessionSeries, settings: Settings) {
    setMaxListeners(Number.POSITIVE_INFINITY, this.#closed.signal)
    this.#sessions = sessions
    this.#settings = settings
    this.namespace = settings.namespace
  }

  /**
   * A signal that fires only when the connector is closed. The loss of a session does not fire it, so background work
   * continues in the next session.
   */
  get signal(): AbortSignal {
    return this.#closed.signal
  }

  get holdings(): Holdings {
    return this.#sessions.current().holdings
  }

  get isConnected(): boolean {
    return isOpen(this.#sessions.current())
  }

  /**
   * Runs `work` with the current session, after waiting for that session to open if necessary.
   *
   * @param waitedMs the time that the call has already waited; it is subtracted from `patienceMs`, the limit for this
   *   wait
   */
  withSession<T>(
    what: string,
    options: CallOptions,
    work: (session: Session, options: CallOptions) => Promise<T>,
    waitedMs = 0,
  ): Promise<T> {
    if (this.signal.aborted) return Promise.reject(this.signal.reason)
    const session = this.#sessions.current()
    if (session.status !== 'opening') return work(session, options)
    return this.#whenOpen(session, what, options, waitedMs).then((rest) => work(session, rest))
  }

  call<N extends OperationName>(request: RequestOf<N>, options: CallOptions): Promise<ResultOf<N>>
  call<N extends OperationName, T>(
    request: RequestOf<N>,
    options: CallOptions,
    finish: (result: ResultOf<N>) => T,
  ): Promise<T>
  call(request: AnyRequest, options: CallOptions, finish: Finish = (result) => result): Promise<unknown> {
    // While no session is open, an owner holds nothing. So `owner.release` succeeds immediately, and a user can sign
    // out during an outage.
    if (request.op === 'owner.release' && this.#sessions.current().status === 'opening') {
      return Promise.resolve(finish({ released: 0 } as never))
    }
    if (request.op === 'sequence.confirm' && request.id !== undefined) return this.#confirm(request, finish)
    return this.withSession(request.op, options, (session, rest) =>
      session.call(request, rest, finish as () => unknown),
    )
  }

  within<T>(promise: Promise<T>, what: string, options: CallOptions): Promise<T> {
    return this.#sessions.current().within(promise, what, options)
  }

  giveBack(request: RequestOf<'license.checkin'>): Promise<ResultOf<'license.checkin'>> {
    return this.#sessions.current().giveBack(request)
  }

  /** Fails all calls that are waiting for a session to open. Called when emergency mode starts. */
  endWaits(): void {
    for (const stop of this.#waiting) stop.abort()
  }

  close(options: CallOptions): Promise<void> {
    // Close the session before the connector's signal fires, so that the session first sends its pending confirmations
    // of numbers.
    const closed = this.#sessions.close(options)
    this.#closed.abort(new ClosedError('the connector was closed'))
    return closed
  }

  /**
   * Confirms a number by its reservation id, and retries in the next session whenever the session is lost, even after
   * the caller has given up. This is safe because any session may confirm a number by its id, and a duplicate
   * confirmation is harmless.
   */
  async #confirm(request: RequestOf<'sequence.confirm'>, finish: Finish): Promise<unknown> {
    for (;;) {
      const session = this.#sessions.current()
      const answer = session.call(request, {}, finish as () => unknown)
      try {
        if (session.status === 'opening') {
          answer.catch(() => undefined)
          await this.#whenOpen(session, request.op, {})
        }
        return await answer
      } catch (error) {
        if (!(error instanceof SessionLostError) || this.signal.aborted) throw error
      }
    }
  }

  /**
   * Waits until the session is open. Returns the call's options, with the deadline reduced by the time spent waiting.
   */
  async #whenOpen(session: Session, what: string, options: CallOptions, waitedMs = 0): Promise<CallOptions> {
    const { clock, patienceMs, waitingMax, mode } = this.#settings
    const trouble = checkCallOptions(what, options)
    if (trouble !== undefined) throw trouble
    if (mode?.phase === 'emergency') throw new RefusedError(what, 'emergencyOnly', {})
    if (this.#waiting.size >= waitingMax) throw new QueueFullError(what, waitingMax)
    const { signal, deadlineMs } = options
    const sinceMs = clock.now()
    const ofCall = new Countdown(clock, patienceMs - waitedMs)
    const ofOutage = session.status === 'opening' ? session.outage?.beginOpeningWait() : undefined
    const leftMs = () => Math.ceil(Math.min(ofCall.leftMs(), ofOutage?.leftMs() ?? patienceMs))
    const stop = new AbortController()
    const until = anySignal([stop.signal, ...(signal ? [signal] : [])])
    const opened = session.opened({ signal: until.signal, deadlineMs })
    const look = (): void => {
      const waitMs = Math.min(leftMs(), READ_MS)
      if (waitMs > 0) timer = clock.setTimer(look, waitMs)
      else stop.abort(session.unreachable(what, patienceMs, mode?.problem))
    }
    let timer = clock.setTimer(look, Math.min(leftMs(), READ_MS))
    this.#waiting.add(stop)
    try {
      await opened
    } catch (error) {
      if (!stop.signal.aborted) throw error
      const { reason } = stop.signal
      throw reason instanceof TrancaError ? reason : new RefusedError(what, 'emergencyOnly', {})
    } finally {
      clock.clearTimer(timer)
      until.release()
      this.#waiting.delete(stop)
    }
    if (deadlineMs === undefined) return options
    return { ...options, deadlineMs: Math.max(1, Math.ceil(sinceMs + deadlineMs - clock.now())) }
  }
}

function isOpen({ status }: Session): boolean {
  return status === 'live' || status === 'uncertain'
}
