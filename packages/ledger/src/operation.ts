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

// The form of an operation. The protocol says what is asked and answered; each operation here is one value in a file
// of its own, and the tables in `commands.ts`, `reads.ts` and `duties.ts` hold all of them or do not compile.

/** The answer of an operation: its own result, or why not. */
export type Answer<N extends CommandName | ReadName | DutyName> =
  | { readonly ok: true; readonly value: ResultOf<N> }
  | Refusal

/** Operations that make or find their session. */
type SessionMaker = 'session.open' | 'session.resume' | 'session.begin'
/** `session.call` is taken apart before: the ledger gets the command in it. */
type AppliedName = Exclude<CommandName, 'session.call'>
export type SessionCommandName = Exclude<AppliedName, SessionMaker>

/** An operation of a session. */
export interface SessionCommand<N extends SessionCommandName, F extends Found = Found> {
  /**
   * Whether it can be done, or may wait, as the ledger is now. Gives nothing, takes nothing and moves no counter, so a
   * bundle may look at all its parts first. (A check-out that is refused is written down.) The look of a draw writes no
   * row at all: the leader repeats it outside of the log, in `stops/refused-requests.ts`.
   */
  look(state: State, session: Session, request: RequestOf<N>): F | Refusal
  /**
   * Does it, right after `look` found that it can be done.
   *
   * @param id the request's, under which it waits
   * @returns `undefined` if it waits
   */
  take(
    state: State,
    session: Session,
    request: RequestOf<N>,
    found: F,
    id: number,
  ): Answer<N> | (N extends WaitingName ? undefined : never)
}

/** An operation for clients without a session. */
export type OpeningCommand<N extends SessionMaker> = (state: State, request: RequestOf<N>) => Answer<N>

/** All commands of clients. */
export type Commands = {
  readonly [N in AppliedName]: N extends SessionMaker
    ? OpeningCommand<N>
    : N extends SessionCommandName
      ? SessionCommand<N>
      : never
}

/**
 * Answers from memory and changes nothing. `namespace`: the one that was asked for, or the asking session's. `wallMs`: now.
 * The ledger's own clock stands still while nobody sends a command.
 */
export type Read<N extends ReadName> = (
  state: State,
  request: RequestOf<N>,
  namespace: string,
  wallMs: number,
  mayUse: MayUse,
) => Answer<N>
export type Reads = { readonly [N in ReadName]: Read<N> }

/** A command of the leader's own. */
export type Duty<N extends DutyName> = (state: State, request: RequestOf<N>) => Answer<N>
export type Duties = { readonly [N in DutyName]: Duty<N> }

export type AnswerTo<R extends ReadRequest | DutyRequest> = Answer<R['op']>

/** A session's command for those who do not know which one: the tables have tied names and types together. */
export interface AnyCommand {
  look(state: State, session: Session, request: unknown): Found | Refusal
  take(state: State, session: Session, request: unknown, found: Found, id: number): Result | undefined
}
