import type { Admin, Session } from '@tranca/client'
import type { Caller } from '@tranca/client/internal'
import type { Random } from '@tranca/tool'
import type { Cluster } from '../cluster/cluster.ts'

/** The tools of an administrator. */
export interface Tools {
  readonly admin: Admin
  readonly session: Session
  /** The session, where the history has to know what is asked. */
  readonly caller: Caller
  readonly cluster: Cluster
  readonly random: Random
  /** Says that clients may miss this lock, code or semaphore from now on. */
  willTake(name: string): void
  note(what: string): void
  pause(ms: number): Promise<void>
}

/** One thing that an administrator does. */
export interface Chore {
  readonly name: string
  /** Refusals that are right for it. */
  readonly mayRefuse?: readonly string[]
  perform(tools: Tools): Promise<void>
}
