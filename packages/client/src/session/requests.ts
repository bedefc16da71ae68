import { AbortedError, DeadlineError } from '../errors.ts'
import type { FirstSent } from '../holding/holdings.ts'
import { type AnyOperation, type AnyRequest, answeredAs } from '../operations.ts'
import type { Clock, Timer } from '../runtime/clock.ts'
import type { CallOptions } from './caller.ts'

/** The placeholder id of a request that has not been added to a request table yet. */
export const NO_ID = 0

/** The state of one request, from the call until the response. */
export class Pending {
  /**
   * The request id. Ids grow within a session. A request that the cluster provably did not execute may get a new id.
   */
  id: number
  readonly operation: AnyOperation
  readonly request: AnyRequest
  /**
   * True if the request is for a detached session (a session without a connection). Such a request is deduplicated by
   * its own key, so it neither carries nor needs acknowledgments.
   */
  readonly isDetached: boolean
  /** The time at which the request was last written to a connection, or -1 if the request is unsent. */
  sentMs = -1
  firstSent: FirstSent | undefined
  /**
   * True once the caller has aborted the request or its deadline has passed. The response is still awaited, but only to
   * release any resource that it grants.
   */
  abandoned = false
  reissues = 0
  /** Called before the response arrives if the cluster had already executed the command. */
  onRepeated: (() => void) | undefined
  readonly #finish: ((result: never) => unknown) | undefined
  readonly #resolve: (value: unknown) => void
  readonly #reject: (error: Error) => void
  #signal: AbortSignal | undefined
  #onAbort: (() => void) | undefined
  #clock: Clock | undefined
  #timer: Timer | undefined

  constructor(
    id: number,
    operation: AnyOperation,
    request: AnyRequest,
    settle: Settle,
    finish: ((result: never) => unknown) | undefined,
  ) {
    this.id = id
    this.operation = operation
    this.request = request
    this.isDetached = request.op === 'session.call' || request.op === 'session.begin'
    this.#resolve = settle.resolve
    this.#reject = settle.reject
    this.#finish = finish
  }

  /** Calls `onGiveUp` when the caller's signal fires or its deadline passes. */
  watch(
    options: CallOptions,
    clock: Clock,
    onGiveUp: (pending: Pending, error: Error) => void,
    describe: () => string,
  ): void {
    const { signal, deadlineMs } = options
    if (signal !== undefined) {
      this.#signal = signal
      this.#onAbort = () => onGiveUp(this, new AbortedError(answeredAs(this.request), signal.reason))
      signal.addEventListener('abort', this.#onAbort)
    }
    if (deadlineMs !== undefined) {
      this.#clock = clock
      this.#timer = clock.setTimer(
        () => onGiveUp(this, new DeadlineError(answeredAs(this.request), deadlineMs, describe())),
        deadlineMs,
      )
    }
  }

  resolve(result: unknown): void {
    this.#unwatch()
    try {
      this.#resolve(this.#finish === undefined ? result : this.#finish(result as never))
    } catch (error) {
      // An error of the `finish` callback rejects the request. If it were rethrown, it would reach only the socket
      // callback that delivered the response.
      this.#reject(error as Error)
    }
  }

  reject(error: Error): void {
    this.#unwatch()
    this.#reject(error)
  }

  #unwatch(): void {
    if (this.#onAbort !== undefined) this.#signal?.removeEventListener('abort', this.#onAbort)
    if (this.#timer !== undefined) this.#clock?.clearTimer(this.#timer)
    this.#onAbort = undefined
    this.#timer = undefined
  }
}

export interface Settle {
  readonly resolve: (value: unknown) => void
  readonly reject: (error: Error) => void
}

/** Callbacks that ignore both the result and the error, for requests that no caller waits for. */
export const ignoreOutcome: Settle = { resolve: () => undefined, reject: () => undefined }
