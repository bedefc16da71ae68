import { count, flag, ms, optional, record, rowOf, text } from '../row-shape.ts'
import type { Table } from '../table.ts'
import { EmergencyEntry, type EmergencyRow, TWICE } from './emergencies.ts'

/**
 * The stored rows about emergency mode. This table must be restored after the gap records, because it searches them for
 * numbers that were issued twice.
 */
export const emergencyTable: Table<'E', EmergencyRow> = {
  shape: rowOf({
    database: optional(count),
    value: optional(text),
    isResolved: optional(flag),
    afterEnd: optional(record({ from: text, to: text, reportedMs: ms })),
  }),
  rows: ({ emergencies }) => emergencies.entries.values(),
  restore({ emergencies, sequences }, rows) {
    for (const { key, value } of rows) {
      const entry = new EmergencyEntry(key, value)
      entry.stored = true
      emergencies.entries.set(key, entry)
    }
    for (const { gaps } of sequences.irregular) {
      for (const gap of gaps) {
        const { filing } = gap.record
        if (filing?.state === 'used' && filing.code === TWICE) emergencies.twice.add(gap)
      }
    }
  },
}
