import { count, list, ms, oneOf, optional, record, rowOf, type TypeOf, text } from '../row-shape.ts'
import type { Row, RowKey } from '../rows.ts'

export const trailShape = rowOf({
  target: optional(
    record({
      /**
       * The id of the audit line that was written when an administrator configured this destination for the audit
       * trail.
       */
      setting: count,
      url: text,
      format: oneOf('syslog', 'json'),
      ca: text,
      /** The id of the last history line that the export server has received. */
      sent: count,
      failure: optional(record({ sinceMs: ms, reason: text })),
      hole: optional(record({ atMs: ms, reason: text, lines: text })),
    }),
  ),
  /** The number of refused requests that got no history line of their own, and the time of the first one. */
  uncounted: optional(record({ count, sinceMs: ms })),
  /** The ids of the latest batches of history notes from members. A batch that arrives again is ignored. */
  batches: list(text),
  /**
   * The cluster's earlier incarnations (its lives before restores), the oldest first. Each one wrote the history lines
   * up to the id `last`.
   */
  earlier: list(record({ last: count, incarnation: text })),
  /** The time and the value of the last history line of kind `recoveryFile.written`. */
  recoveryFile: optional(record({ atMs: ms, settings: text })),
})

export type TrailRow = TypeOf<typeof trailShape>
export type Target = NonNullable<TrailRow['target']>

/**
 * The state of the history (audit trail) apart from its lines, such as the export server and the progress of the
 * export. It is stored as row `J/trail` from its first change on.
 */
export class Trail implements Row {
  value: TrailRow | undefined
  dirtyAt = -1
  stored = false
  gone = false

  rowKey(): RowKey<'J'> {
    return 'J/trail'
  }

  /**
   * Returns the row without copying it. That is safe, because its parts are always replaced, and never modified in
   * place.
   */
  rowValue(): TrailRow {
    return this.value!
  }
}
