import type { OwnerName } from '../program.ts'

// A program of nested blocks takes every lock with `withLock`. A block stores no lock names, but indexes into the names
// that are allowed at its place. So a program keeps its order of locks when fast-check shrinks it.

export const lockNames: readonly string[] = ['A', 'B', 'C', 'D', 'E']

export type Mode = 'exclusive' | 'shared'

/** One call of `withLock`, and its work. */
export interface Block {
  /** Whose `withLock` is called. */
  readonly caller: 'connector' | 'owner'
  /** Indexes into the allowed names. With none, the block locks a name that no other task uses, like that of its order. */
  readonly picks: readonly number[]
  /** The block also asks for the names of an enclosing one. 0 is the innermost of them. */
  readonly repeats: number | undefined
  readonly mode: Mode
  /** The call passes the enclosing lock as `within`. */
  readonly passesLock: boolean
  /**
   * Where a nested block runs: in the task of the enclosing block, in a child task that the enclosing block waits for, or
   * in a job that it does not wait for. It waits for the grant of a job that passes its lock.
   */
  readonly runs: 'sameTask' | 'child' | 'job'
  /** The call is canceled if it still waits after this time. */
  readonly cancelMs: number | undefined
  /** How long the work lasts before it begins the blocks in `inner`. */
  readonly workMs: number
  readonly inner: readonly Block[]
}

/** Runs a task again and again. */
export interface Stream {
  readonly count: number
  readonly everyMs: number
  /** Each run is a job that the run before starts inside its innermost lock. Otherwise the runs are independent requests. */
  readonly isChain: boolean
}

export interface Task {
  readonly owner: OwnerName
  readonly startMs: number
  /** The task starts in the context of a stranger's open block, as a driver's callback does. This number picks the block. */
  readonly stranger: number | undefined
  readonly block: Block
  readonly stream: Stream | undefined
}

export interface NestedProgram {
  /** In a fixed order, a block takes only names that come after those of the enclosing blocks, or that it has proof for. */
  readonly order: 'fixed' | 'any'
  /** With clean contexts, a task that starts inside a block which does not wait for it passes `within: null`. */
  readonly contexts: 'clean' | 'leaked'
  readonly tasks: readonly Task[]
  /** An outage lasts longer than the sessions. */
  readonly fault: { readonly kind: 'failover' | 'outage'; readonly atMs: number } | undefined
  /** The largest number of tasks that start together in the driver's thread pool, if it has one. Streams are left out. */
  readonly groupMax: number
}
