import type { Table } from '../table.ts'
import { type ClosureRow, closureShape } from './closures.ts'

export const closureTable: Table<'X', ClosureRow> = {
  shape: closureShape,
  rows: ({ sequences }) => sequences.closures.table.values(),
  restore({ sequences }, rows) {
    for (const { key, value } of rows) sequences.closures.link(key, value).stored = true
  },
}
