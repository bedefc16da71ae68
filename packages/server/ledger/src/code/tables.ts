import { count, ms, rowIs, type TypeOf, text, tuple } from '../row-shape.ts'
import type { Table } from '../table.ts'
import { CodeHold } from './codes.ts'

/** The stored form of a reserved record code: [session, owner, sinceMs, order]. */
const shape = rowIs(tuple(count, text, ms, count))
export type CodeRow = TypeOf<typeof shape>

export const codeTable: Table<'k', CodeRow> = {
  shape,
  rows: ({ codes }) => codes.table.values(),
  restore({ codes }, rows, { ownerOf, link }) {
    for (const { key, value } of rows) {
      const [session, name, sinceMs, order] = value
      const hold = new CodeHold(ownerOf(session, name), order, key, sinceMs)
      hold.stored = true
      link(order, () => codes.add(hold))
    }
  },
}
