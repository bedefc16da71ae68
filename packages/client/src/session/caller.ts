import type { Holdings } from '../holding/holdings.ts'
import type { OperationName, RequestOf, ResultOf } from '../operations.ts'

export interface CallOptions {
  /**
   * A signal that aborts the call. If the request waits in a queue of the cluster, the wait is canceled. If a grant is
   * already in flight, the grant is released. A call that cannot be undone, such as `next` or `depart`, can be aborted
   * only before its request is sent.
   */
  readonly signal?: AbortSignal | undefined
  /**
   * The time limit for the call. When it passes, the call is aborted just as with `signal`. The time counts from the
   * start of the call, whether or not the client is connected.
   */
  readonly deadlineMs?: number | undefined
}

/** A reserved document number whose transaction has committed in the application's database. */
export interface Committed extends Pick<RequestOf<'sequence.reserve'>, 'name' | 'scope'> {
  readonly value: string
  readonly id: number
  /**
   * Confirms the committed number to the cluster with a separate request. The promise resolves after a short time, and
   * never rejects.
   */
  confirm(): Promise<unknown>
}

type Work<T> = (session: Caller, options: CallOptions) => Promise<T>

/** The methods of a session that locks, licenses, sequences and semaphores use to send their requests. */
export interface Caller {
  readonly namespace: string
  /** Fires when the session is lost or closed. */
  readonly signal: AbortSignal
  call<N extends OperationName>(request: RequestOf<N>, options: CallOptions): Promise<ResultOf<N>>
  call<N extends OperationName, T>(
    request: RequestOf<N>,
    options: CallOptions,
    finish: (result: ResultOf<N>) => T,
  ): Promise<T>
  /**
   * Waits for a promise until the signal or the deadline in the options ends the wait. `what` is the operation name for
   * the error message.
   */
  within<T>(promise: Promise<T>, what: string, options: CallOptions): Promise<T>
  /**
   * The record of the locks, licenses and other resources that the session holds. A wrapper around a session should
   * forward this field. Without the field, the loss of a single resource is not detected, only the end of the whole
   * session.
   */
  readonly holdings?: Holdings | undefined
  /**
   * @internal The queue that confirms committed numbers in the background. If the field is undefined, each transaction
   *   waits until the cluster has confirmed its numbers.
   */
  readonly confirmations?: { add(number: Committed): boolean; flush(): void } | undefined
  /**
   * @internal Runs `work` with the session that is currently open. Only a caller that replaces lost sessions (a
   *   connector) has this method: see {@link inSession}.
   */
  withSession?<T>(what: string, options: CallOptions, work: Work<T>): Promise<T>
  /**
   * Releases a license in the background, for code that does not wait for the response. The session reports a failure
   * with its `unreturned` event.
   */
  giveBack(request: RequestOf<'license.checkin'>): Promise<ResultOf<'license.checkin'>>
}

/**
 * Runs `work` with the caller's current session, for a result that belongs to one session, such as a lock. If the
 * caller is a connector (which replaces lost sessions), it first waits for an open session, and subtracts that wait
 * from the deadline that `work` gets.
 */
export function inSession<T>(caller: Caller, what: string, options: CallOptions, work: Work<T>): Promise<T> {
  return caller.withSession === undefined ? work(caller, options) : caller.withSession(what, options, work)
}

/**
 * Sends a request that acquires a resource, and passes the result to `finish` together with the session that holds the
 * resource.
 */
export function hold<N extends OperationName, T>(
  caller: Caller,
  request: RequestOf<N>,
  options: CallOptions,
  finish: (result: ResultOf<N>, session: Caller) => T,
): Promise<T> {
  return inSession(caller, request.op, options, (session, rest) =>
    session.call<N, T>(request, rest, (result) => finish(result, session)),
  )
}
