import type { ResultOf } from '@tranca/protocol'
import { limits } from '../limits.ts'

export type StuckLock = NonNullable<ResultOf<'node.examine'>['examination']['stuckLocks']>['locks'][number]

const HOLDERS_MAX = 10

/**
 * Shortens the list of stuck locks in a diagnostic report to one entry for each holder, up to `HOLDERS_MAX` entries,
 * and adds the total count. Call this function after filtering by the client's rights, so that hidden locks are not
 * counted and do not displace the client's own locks.
 */
export function withStuckHolders({ examination }: ResultOf<'node.examine'>): ResultOf<'node.examine'> {
  const locks = examination.stuckLocks?.locks
  if (locks === undefined) return { examination }
  const stuckLocks = { count: locks.length, locks: oneForEachHolder(locks).slice(0, HOLDERS_MAX) }
  return { examination: { ...examination, stuckLocks } }
}

/**
 * Returns the first lock of each holder, with the count of the holder's further locks, and their names and tokens if these fit a
 * size limit. So a holder of many locks takes only one entry in a list.
 */
function oneForEachHolder(locks: readonly StuckLock[]): StuckLock[] {
  const byHolder = new Map<string, { readonly first: StuckLock; readonly others: StuckLock[] }>()
  for (const lock of locks) {
    const key = holderKey(lock.holder)
    const known = byHolder.get(key)
    if (known === undefined) byHolder.set(key, { first: lock, others: [] })
    else known.others.push(lock)
  }
  return [...byHolder.values()].map(({ first, others }) => {
    if (others.length === 0) return first
    const names = others.map(({ name }) => name)
    const tokens = others.map(({ holder }) => holder.token)
    const size = names.reduce((sum, name) => sum + Buffer.byteLength(name) + 1, 0)
    return {
      ...first,
      more: { count: names.length, ...(size <= limits.stuckLock.namesSizeMax && { names, tokens }) },
    }
  })
}

export function holderKey({ session, owner }: { readonly session: number; readonly owner: string }): string {
  return `${session} ${owner}`
}
