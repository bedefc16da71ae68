import type {
  CommandName,
  DutyName,
  DutyRequest,
  ReadName,
  ReadRequest,
  RequestOf,
  ResultOf,
  WaitingName,
} from '@tranca/protocol'
import type { MayUse } from './contract.ts'
import type { Session } from './graph.ts'
import type { Found, Refusal, Result } from './result.ts'
import type { State } from './state.ts'

// This file has the types that the handler of an operation must have. The protocol defines each request and answer.
// Each handler is one value in its own file, and the tables in `commands.ts`, `reads.ts` and `duties.ts` do not compile
// unless they list all handlers.

/** The answer of the operation `N`: its result, or a refusal with the cause. */
export type OperationResult<N extends CommandName | ReadName | DutyName> =
  { readonly ok: true; readonly value: ResultOf<N> } | Refusal

/** The operations that open or resume a session, and so are sent without one. */
type SessionMaker = 'session.open' | 'session.resume' | 'session.begin'
/**
 * The names of the commands that the ledger applies. `session.call` is excluded, because the node unwraps it and the
 * ledger gets only the command inside.
 */
type AppliedName = Exclude<CommandName, 'session.call'>
export type SessionCommandName = Exclude<AppliedName, SessionMaker>

/**
 * The handler of a command that is sent within a session. It has two phases: `look` checks the command, and `take`
 * executes it.
 */
export interface SessionCommand<N extends SessionCommandName, F extends Found = Found> {
  /**
   * Checks whether the command can be executed or may wait, in the current state. It grants nothing, releases nothing
   * and moves no counter, so a bundle can check all its parts before it executes any. A refused license check-out is
   * recorded, however. The check of a request for a number must write no row at all, because the leader repeats it
   * outside the log, in `stops/refused-requests.ts`.
   */
  look(state: State, session: Session, request: RequestOf<N>): F | Refusal
  /**
   * Executes the command, directly after `look` has found that this is possible.
   *
   * @param id the id of the request, under which it is stored if it must wait
   * @returns `undefined` if the request waits
   */
  take(
    state: State,
    session: Session,
    request: RequestOf<N>,
    found: F,
    id: number,
  ): OperationResult<N> | (N extends WaitingName ? undefined : never)
}

/** The handler of a command that opens or resumes a session, and so is sent without one. */
export type OpeningCommand<N extends SessionMaker> = (
  state: State,
  request: RequestOf<N>,
) => OperationResult<N>

/** The type of the table that has a handler for each command of clients. */
export type Commands = {
  readonly [N in AppliedName]: N extends SessionMaker
    ? OpeningCommand<N>
    : N extends SessionCommandName
      ? SessionCommand<N>
      : never
}

/**
 * The handler of a read. It answers from memory and changes nothing. `namespace` is the requested namespace, or else
 * that of the calling session. `wallMs` is the current time, which is passed in because the ledger's own clock advances
 * only with log entries.
 */
export type Read<N extends ReadName> = (
  state: State,
  request: RequestOf<N>,
  namespace: string,
  wallMs: number,
  mayUse: MayUse,
) => OperationResult<N>
export type Reads = { readonly [N in ReadName]: Read<N> }

/** The handler of a duty: a command that the leader itself proposes, such as the expiry of a session. */
export type Duty<N extends DutyName> = (state: State, request: RequestOf<N>) => OperationResult<N>
export type Duties = { readonly [N in DutyName]: Duty<N> }

export type AnswerTo<R extends ReadRequest | DutyRequest> = OperationResult<R['op']>

/**
 * The handler of any session command, for callers that select the handler by name at run time. The request is untyped,
 * because the table of commands already ensures that each name has a matching handler.
 */
export interface AnyCommand {
  look(state: State, session: Session, request: unknown): Found | Refusal
  take(state: State, session: Session, request: unknown, found: Found, id: number): Result | undefined
}
