import type { AnyRequest, OperationName, RequestOf, ResultOf } from './operation.ts'

/**
 * One life of a client process: from the start of its session to its end. After a restart, the process has a new life.
 */
export interface Client {
  /** The name of the process, for example `app-03`. It stays the same after a restart. */
  readonly name: string
  readonly session: number
  readonly openedMs: number
  /** When its session was closed, its process cut off, or its session lost; absent while it lives. */
  endedMs?: number
  end?: 'closed' | 'cut' | 'lost'
}

export type Outcome =
  | { readonly status: 'open' }
  | { readonly status: 'ok'; readonly result: unknown }
  | { readonly status: 'refused'; readonly cause: string; readonly detail: Readonly<Record<string, unknown>> }
  /** It may have been done at any time after the call, or never. */
  | { readonly status: 'unknown'; readonly reason: string }

/** One operation as its caller saw it. Times are of one monotonic clock, milliseconds with a fraction. */
export interface Call {
  /** Position in the order of calls. */
  readonly order: number
  readonly client: Client
  readonly request: AnyRequest
  readonly callMs: number
  /** `Infinity` while there is no answer. */
  returnMs: number
  outcome: Outcome
}

/** The calls of all clients with their answers, in the order of the calls. */
export interface History {
  readonly clients: readonly Client[]
  readonly calls: readonly Call[]
}

/** The request and result of a successful call of this operation; otherwise `undefined`. */
export function doneAs<N extends OperationName>(
  call: Call,
  op: N,
): { readonly request: RequestOf<N>; readonly result: ResultOf<N> } | undefined {
  if (call.request.op !== op || call.outcome.status !== 'ok') return undefined
  return { request: call.request as unknown as RequestOf<N>, result: call.outcome.result as ResultOf<N> }
}

/** For messages: `app-01 (session 7), user u012`. */
export function nameOf(call: Call): string {
  return `${call.client.name} (session ${call.client.session}), user ${call.request.owner}`
}
