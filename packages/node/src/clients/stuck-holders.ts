import type { ResultOf } from '@tranca/protocol'
import { limits } from '../limits.ts'

export type StuckLock = NonNullable<ResultOf<'node.examine'>['examination']['stuckLocks']>['locks'][number]

const HOLDERS_MAX = 10

/** Call it on what the client may see, so that the locks of others neither count nor take the place of its own. */
export function withStuckHolders({ examination }: ResultOf<'node.examine'>): ResultOf<'node.examine'> {
  const locks = examination.stuckLocks?.locks
  if (locks === undefined) return { examination }
  const stuckLocks = { count: locks.length, locks: oneForEachHolder(locks).slice(0, HOLDERS_MAX) }
  return { examination: { ...examination, stuckLocks } }
}

/** The first lock of each holder, with its further ones. So a holder of many locks takes one place in a list. */
function oneForEachHolder(locks: readonly StuckLock[]): StuckLock[] {
  const byHolder = new Map<string, { readonly first: StuckLock; readonly names: string[] }>()
  for (const lock of locks) {
    const key = holderKey(lock.holder)
    const known = byHolder.get(key)
    if (known === undefined) byHolder.set(key, { first: lock, names: [] })
    else known.names.push(lock.name)
  }
  return [...byHolder.values()].map(({ first, names }) => {
    if (names.length === 0) return first
    const size = names.reduce((sum, name) => sum + Buffer.byteLength(name) + 1, 0)
    return {
      ...first,
      more: { count: names.length, ...(size <= limits.stuckLock.namesSizeMax && { names }) },
    }
  })
}

export function holderKey({ session, owner }: { readonly session: number; readonly owner: string }): string {
  return `${session} ${owner}`
}
