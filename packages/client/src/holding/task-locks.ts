import { AsyncLocalStorage } from 'node:async_hooks'
import { limits } from '@tranca/protocol'

// This file tracks which locks each async task holds. The cluster sees only owners, and not their tasks. To distinguish
// a deadlock from two tasks that each take one lock, the cluster needs the list of locks that a request's task already
// holds.

interface TaskLock {
  readonly owner: string
  readonly names: readonly string[]
  readonly token: number
  readonly isHeld: boolean
}

/**
 * The locks that the current async task holds through nested callbacks of a non-reentrant `withLock` or of `chain`,
 * with the innermost last. The storage is created on first use, because this code also runs in a browser (the
 * playground), which has no `AsyncLocalStorage`.
 */
let enclosingLocks: AsyncLocalStorage<readonly TaskLock[]> | undefined

/**
 * An option key that marks a lock call whose callback will run inside {@link runWithin}, so that the client can
 * determine which task holds the lock.
 */
export const isScoped = Symbol('isScoped')

/**
 * Runs `work` in an async context that records `lock` as held. Lock requests that begin inside `work` then count as
 * waits of the task that holds `lock`, for deadlock detection.
 */
export function runWithin<T>(lock: TaskLock, work: () => T): T {
  enclosingLocks ??= new AsyncLocalStorage()
  const held = (enclosingLocks.getStore() ?? []).filter(({ isHeld }) => isHeld)
  return enclosingLocks.run([...held, lock].slice(-limits.withinMax), work)
}

/**
 * Returns the fencing tokens of this owner's locks inside whose callbacks (of a non-reentrant `withLock`, or of
 * `chain`) the current async task runs. They are for the `within` field of a request. Returns undefined if there is no
 * such lock.
 */
export function tokensAround(owner: string): number[] | undefined {
  const held = enclosingLocks?.getStore()?.filter((lock) => lock.owner === owner && lock.isHeld)
  return held?.length ? held.map(({ token }) => token) : undefined
}

/**
 * Returns the names of this owner's locks inside whose callbacks (of a non-reentrant `withLock`, or of `chain`) the
 * current async task runs.
 */
export function namesWithin(owner: string): ReadonlySet<string> {
  const held = enclosingLocks?.getStore()?.filter((lock) => lock.owner === owner && lock.isHeld)
  return new Set(held?.flatMap(({ names }) => names))
}
