import { type Admin, TrancaError } from '@tranca/client'
import type { Holding } from './names.ts'

/** The limit on the queues that are read for one page. */
const QUEUES_MAX = 100
const WAITERS_MAX = 12
/** The time limit for reading a queue. It is short, because a page must not wait for a leader. */
const DEADLINE_MS = 1_000

/** The rows of one page, with the first requests of their queues. Each caller asks with its own rights. */
export function withWaiters(admin: Admin, rows: readonly Holding[]): Promise<Holding[]> {
  const queued = new Set(rows.filter((row) => row.queued > 0).slice(0, QUEUES_MAX))
  return Promise.all(rows.map((row) => (queued.has(row) ? readWaiters(admin, row) : row)))
}

async function readWaiters(admin: Admin, row: Holding): Promise<Holding> {
  const { kind, namespace, name } = row
  const op = kind === 'lock' ? 'lock.get' : 'semaphore.get'
  try {
    const { queue, queueLength } = await admin.request({ op, namespace, name }, { deadlineMs: DEADLINE_MS })
    return { ...row, queued: queueLength ?? queue.length, waiters: queue.slice(0, WAITERS_MAX) }
  } catch (error) {
    // If the queue cannot be read, the row still shows the count of waiters.
    if (error instanceof TrancaError) return row
    throw error
  }
}
