import { AsyncLocalStorage } from 'node:async_hooks'
import type { Lock } from './lock.ts'

// This file records inside which locks and which transaction an async task has begun. That is only a hint, because a
// driver's callback or a job queue can run one request in the context of another. So it never grants a lock.

interface Enclosing {
  /** The locks of the enclosing `withLock` and `chain` calls, with the innermost last. */
  readonly locks: readonly Lock[]
  readonly transaction: { readonly isOpen: boolean } | undefined
}

export const nothingEnclosing: Enclosing = { locks: [], transaction: undefined }

/** Created on first use, because this code also runs in a browser (the playground), which has no `AsyncLocalStorage`. */
let storage: AsyncLocalStorage<Enclosing> | undefined

/** Returns the blocks and the transaction inside which the current task has begun, as far as they are still running. */
export function enclosing(): Enclosing {
  const found = storage?.getStore()
  if (found === undefined) return nothingEnclosing
  const { locks, transaction } = found
  return {
    locks: locks.filter(({ isOpen }) => isOpen),
    transaction: transaction?.isOpen ? transaction : undefined,
  }
}

export function runInside<T>(context: Enclosing, work: () => T): T {
  storage ??= new AsyncLocalStorage()
  return storage.run(context, work)
}
