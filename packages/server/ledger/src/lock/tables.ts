import { callKinds } from '../graph.ts'
import { count, flag, list, ms, optional, rowOf, type TypeOf, text, tuple } from '../row-shape.ts'
import type { Table } from '../table.ts'
import { Lock, LockDelay, LockHold } from './lock.ts'

/** The stored form of one hold on a lock: [session, owner, exclusive, token, sinceMs, count, order]. */
const hold = tuple(count, text, flag, count, ms, count, count)

const shape = rowOf({
  holds: list(hold),
  /**
   * The ids (`order`) of the lock's holds that belong to one concurrent task of their owner, not to the whole owner.
   */
  ofTasks: optional(list(count)),
  /**
   * The lock-delay (the safety pause after a holder's session expires) that blocks the lock: [its end in cluster time
   * (ms), the `order` of its timer].
   */
  delay: optional(tuple(ms, count)),
  /**
   * The ids (field `order`) of this lock's holds for which the client knows exactly which of its concurrent tasks hold
   * the lock (`isScoped`). A hold whose id is in this list, but not in the list `ofTasks`, is re-entrant.
   */
  scoped: optional(list(count)),
  /**
   * The extra fields of each hold whose owner has taken the lock several times with different tokens or modes: [order,
   * firstToken, upgradeToken, sharedCount].
   */
  overlaps: optional(list(tuple(count, count, count, count))),
  /** The holds that belong to a call: [order, index into `callKinds`, passes]. */
  calls: optional(list(tuple(count, count, count))),
  /** The end of the first hold, if it is a user's lease: [in cluster time, in wall clock time]. */
  lease: optional(tuple(ms, ms)),
})
export type LockRow = TypeOf<typeof shape>

export const lockTable: Table<'l', LockRow> = {
  shape,
  rows: ({ locks }) => locks.table.values(),
  restore({ locks, core }, rows, { ownerOf, link }) {
    for (const { key, value } of rows) {
      const lock = new Lock(key, locks)
      lock.stored = true
      locks.table.set(key, lock)
      if (value.delay !== undefined) {
        lock.delay = new LockDelay(lock, value.delay[0], value.delay[1])
        core.timers.set(lock.delay)
      }
      const overlaps = value.overlaps && new Map(value.overlaps.map((overlap) => [overlap[0], overlap]))
      const calls = value.calls && new Map(value.calls.map((call) => [call[0], call]))
      for (const [session, name, exclusive, token, sinceMs, count, order] of value.holds) {
        const hold = new LockHold(ownerOf(session, name), order, lock, token, sinceMs, exclusive)
        hold.count = count
        hold.isOfTask = value.ofTasks?.includes(order) === true
        hold.isScoped = value.scoped?.includes(order) === true
        const overlap = overlaps?.get(order)
        if (overlap !== undefined) [, hold.firstToken, hold.upgradeToken, hold.sharedCount] = overlap
        const call = calls?.get(order)
        if (call !== undefined) [hold.call, hold.passes] = [callKinds[call[1]], call[2]]
        if (value.lease !== undefined && order === value.holds[0]![6]) locks.setLease(hold, ...value.lease)
        link(order, () => locks.add(hold))
      }
    }
  },
}
