import { AsyncLocalStorage } from 'node:async_hooks'
import { limits } from '@tranca/protocol'

// This file tracks which locks each async task holds. The cluster sees only owners, and not their tasks. To distinguish
// a deadlock from two tasks that each take one lock, the cluster needs the list of locks that a request's task already
// holds.

interface HeldLock {
  readonly owner: string
  readonly names: readonly string[]
  readonly token: number
  readonly isHeld: boolean
}

interface Enclosing {
  readonly lock: HeldLock
  readonly isReentrant: boolean
}

/**
 * The locks that the current async task holds through nested callbacks of `withLock` or `chain`, with the innermost
 * last. The storage is created on first use, because this code also runs in a browser (the playground), which has no
 * `AsyncLocalStorage`.
 */
let enclosingLocks: AsyncLocalStorage<readonly Enclosing[]> | undefined

/**
 * An option key that marks a lock call whose callback will run inside {@link runWithin}, so that the client can
 * determine which task holds the lock.
 */
export const isScoped = Symbol('isScoped')

/**
 * An option key for a lock call. It states that only one async task and its nested calls use the call's owner (the
 * cluster's identity of a lock holder), and that this owner has no re-entrant lock. The client then knows all locks
 * that stay held while the call waits. `Connector.withLock` creates such owners.
 */
export const isOfOneTask = Symbol('isOfOneTask')

/**
 * Runs `work` in an async context that records `lock` as held. Lock requests that begin inside `work` then count as
 * waits of the task that holds `lock`, for deadlock detection.
 */
export function runWithin<T>(lock: HeldLock, isReentrant: boolean, work: () => T): T {
  enclosingLocks ??= new AsyncLocalStorage()
  return enclosingLocks.run([...heldAround(), { lock, isReentrant }], work)
}

/**
 * Returns the fencing tokens of this owner's locks inside whose callbacks (of a non-reentrant `withLock`, or of
 * `chain`) the current async task runs. They are for the `within` field of a request. Returns undefined if there is no
 * such lock.
 */
export function tokensAround(owner: string): number[] | undefined {
  const held = heldAround().filter(({ lock, isReentrant }) => lock.owner === owner && !isReentrant)
  return held.length > 0 ? held.slice(-limits.withinMax).map(({ lock }) => lock.token) : undefined
}

/**
 * Returns the names of the locks, of any owner, that the current async task holds through enclosing `withLock` or
 * `chain` callbacks. A lock request sends them in its field `inside`, for deadlock detection. The outermost names are
 * left out if the request could not fit into one protocol frame. Returns undefined if the task holds all requested
 * names already, because such a request never waits.
 */
export function namesAround(owner: string, requested: readonly string[]): string[] | undefined {
  const held = heldAround()
  if (held.length === 0) return []
  const own = namesWithin(owner)
  if (requested.every((name) => own.has(name))) return undefined
  const max = Math.max(1, limits.locksPerRequestMax - requested.length)
  return [...new Set(held.flatMap(({ lock }) => lock.names))].slice(-max)
}

/** Returns the names of this owner's locks inside whose callbacks (of `withLock` or `chain`) the current async task runs. */
export function namesWithin(owner: string): ReadonlySet<string> {
  return new Set(heldAround().flatMap(({ lock }) => (lock.owner === owner ? lock.names : [])))
}

function heldAround(): readonly Enclosing[] {
  return enclosingLocks?.getStore()?.filter(({ lock }) => lock.isHeld) ?? []
}
