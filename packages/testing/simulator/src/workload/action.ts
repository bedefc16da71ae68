import type { Owner } from '@tranca/client'
import type { Caller } from '@tranca/client/internal'
import type { Random } from '@tranca/tool'
import type { Given } from '../check/seen.ts'

/** The tools of a user. */
export interface ActionContext {
  readonly owner: Owner
  /** For requests that are nobody's. */
  readonly caller: Caller
  readonly random: Random
  /** Says where the work stands: for the trace, and if it never ends. */
  note(what: string): void
  pause(ms: number): Promise<void>
  /** Closes the session, for all who work through it. */
  leave(): Promise<void>
  /** Something that a client must never see. */
  complain(reason: string): void
  /** An answer that grants something: it must last. */
  saw(kind: Given['kind'], name: string, what: string | number): void
}

/** One piece of work of a user, from its first request to its last. */
export interface Action {
  readonly name: string
  perform(context: ActionContext): Promise<void>
}
