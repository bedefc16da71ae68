import type { Listing } from '@tranca/web/server'
import { type Holding, holdersText } from '../names.ts'

export const holdings: Listing<Holding> = {
  key: ({ id }) => id,
  sort: '-queued',
  keepsOrder: true,
  counted: ['kind'],
  columns: {
    name: { of: ({ name }) => name },
    kind: { of: ({ kind }) => kind, match: 'whole' },
    namespace: { of: ({ namespace }) => namespace },
    mode: { of: ({ mode }) => mode },
    owner: {
      of: ({ holders }) => holders[0]?.owner,
      also: holdersText,
    },
    client: { of: ({ holders }) => holders[0]?.client },
    since: { of: ({ holders }) => holders[0]?.sinceMs, kind: 'time' },
    token: { of: ({ holders }) => holders[0]?.token },
    queued: { of: ({ queued }) => queued },
  },
}

/** The cached results of `withQueues`. Equal input must give the same array, because sorted pages are cached by array. */
const joined = new WeakMap<
  readonly Holding[],
  { readonly queues: string; readonly rows: readonly Holding[] }
>()

/** Returns all holdings, with the freshly read locks that have a queue in place of their older rows. */
export function withQueues(all: readonly Holding[], queued: readonly Holding[]): readonly Holding[] {
  const queues = JSON.stringify([queued, queued.map(holdersText)])
  const known = joined.get(all)
  if (known?.queues === queues) return known.rows
  const fresh = new Map(queued.map((lock) => [lock.id, lock]))
  const rows = all.map((row) => {
    const now = fresh.get(row.id)
    if (now === undefined) return row.kind === 'lock' && row.queued > 0 ? { ...row, queued: 0 } : row
    fresh.delete(row.id)
    return now
  })
  for (const lock of fresh.values()) rows.push(lock)
  joined.set(all, { queues, rows })
  return rows
}
