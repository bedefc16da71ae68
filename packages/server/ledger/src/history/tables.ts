import { count, flag, ms, numbered, optional, rowOf, text, word } from '../row-shape.ts'
import { byKey, type Table } from '../table.ts'
import type { LineRow } from './history.ts'
import { type IncidentRow, incidentShape } from './incidents.ts'
import { type TrailRow, trailShape } from './trail.ts'

export const historyTable: Table<'j', LineRow> = {
  shape: numbered(
    rowOf({
      id: count,
      atMs: ms,
      kind: word(),
      name: text,
      by: text,
      value: text,
      reason: text,
      namespace: optional(text),
      count: optional(count),
      sinceMs: optional(ms),
      incident: optional(text),
      untilMs: optional(ms),
      detail: optional(text),
      isOlder: optional(flag),
    }),
  ),
  order: byKey,
  rows: ({ history }) => history.all(),
  restore({ history }, rows) {
    for (const { value } of rows) history.restore(value)
  },
}

/** The table with the single row `J/trail`, which stores the state of the audit trail's export. */
export const trailTable: Table<'J', TrailRow> = {
  shape: trailShape,
  rows: ({ history: { trail } }) => (trail.value === undefined ? [] : [trail]),
  restore({ history }, rows) {
    for (const { value } of rows) history.restoreTrail(value)
  },
}

export const incidentTable: Table<'O', IncidentRow> = {
  shape: incidentShape,
  rows: ({ incidents }) => incidents.all(),
  restore({ incidents }, rows) {
    for (const { value } of rows) incidents.restore(value)
  },
}
