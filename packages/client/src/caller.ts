import type { Holdings } from './holding/holdings.ts'
import type { OperationName, RequestOf, ResultOf } from './operations.ts'

export interface CallOptions {
  /**
   * Gives up. A wait in a queue of the cluster is canceled, and a grant that was already on its way is released. A call that
   * cannot be undone, such as `next` or `depart`, gives up only before it is sent.
   */
  readonly signal?: AbortSignal | undefined
  /** Gives up after this time, in the same way. It counts from the call, connected or not. */
  readonly deadlineMs?: number | undefined
}

/** A number that the application's database has committed. */
export interface Committed extends Pick<RequestOf<'sequence.reserve'>, 'name' | 'scope'> {
  readonly value: string
  readonly id: number
  /** Confirms it with a request of its own. It ends soon, and never rejects. */
  confirm(): Promise<unknown>
}

type Work<T> = (session: Caller, options: CallOptions) => Promise<T>

/** The part of a session that locks, licenses, sequences and semaphores need. */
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
  /** Waits for a promise, but no longer than the options allow; `what` names it in the error. */
  within<T>(promise: Promise<T>, what: string, options: CallOptions): Promise<T>
  /** What the session holds. A caller that wraps a session passes it on; without it, only the end of the session is a loss. */
  readonly holdings?: Holdings | undefined
  /** @internal Without it, a transaction waits for the confirmations of its numbers. */
  readonly confirmations?: { add(number: Committed): boolean; flush(): void } | undefined
  /** @internal Only a caller with one session after another has it: see {@link inSession}. */
  withSession?<T>(what: string, options: CallOptions, work: Work<T>): Promise<T>
  /** @deprecated Pass {@link holdings} on. */
  follow?(
    owner: string,
    grant: { readonly grant: number; readonly token: number },
  ): { readonly signal: AbortSignal }
  /** Returns a license when the caller does not wait for the answer. The session reports a failure. */
  giveBack(request: RequestOf<'license.checkin'>): Promise<ResultOf<'license.checkin'>>
}

/** Runs work whose result belongs to one session, such as a lock. The work gets the options for the rest of the call. */
export function inSession<T>(caller: Caller, what: string, options: CallOptions, work: Work<T>): Promise<T> {
  return caller.withSession === undefined ? work(caller, options) : caller.withSession(what, options, work)
}

/** Sends a request whose grant belongs to the session that answers it. */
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
