import { count, flag, list, ms, rowOf, type TypeOf, text, tuple } from '../row-shape.ts'
import type { Table } from '../table.ts'
import { PermitHold, Semaphore } from './semaphore.ts'

/** The stored form of one owner's hold on a semaphore: [session, owner, permits, token, sinceMs, order]. */
const hold = tuple(count, text, count, count, ms, count)

const shape = rowOf({ total: count, explicit: flag, holds: list(hold) })
export type SemaphoreRow = TypeOf<typeof shape>

export const semaphoreTable: Table<'m', SemaphoreRow> = {
  shape,
  rows: ({ semaphores }) => semaphores.table.values(),
  restore({ semaphores }, rows, { ownerOf, link }) {
    for (const { key, value } of rows) {
      const semaphore = new Semaphore(key, value.total, semaphores)
      semaphore.explicit = value.explicit
      semaphore.stored = true
      semaphores.table.set(key, semaphore)
      for (const [session, name, permits, token, sinceMs, order] of value.holds) {
        const hold = new PermitHold(ownerOf(session, name), order, semaphore, token, sinceMs, permits)
        link(order, () => {
          semaphore.addHold(hold)
          semaphore.used += permits
          hold.owner.session.permitCount += permits
        })
      }
    }
  },
}
