import { count, list, ms, oneOf, optional, record, rowOf, type TypeOf, text } from '../row-shape.ts'
import type { Row, RowKey } from '../rows.ts'

export const trailShape = rowOf({
  target: optional(
    record({
      /** Id of the line that set it. */
      setting: count,
      url: text,
      format: oneOf('syslog', 'json'),
      ca: text,
      /** Id of the last line that it has taken. */
      sent: count,
      failure: optional(record({ sinceMs: ms, reason: text })),
      hole: optional(record({ atMs: ms, reason: text, lines: text })),
    }),
  ),
  /** Refusals that got no line, and since when. */
  uncounted: optional(record({ count, sinceMs: ms })),
  /** The last batches of notes. */
  batches: list(text),
  /** The lines up to `last` were written by this earlier incarnation. The oldest first. */
  earlier: list(record({ last: count, incarnation: text })),
  /** The time and the value of the last line `recoveryFile.written`. */
  recoveryFile: optional(record({ atMs: ms, settings: text })),
})

export type TrailRow = TypeOf<typeof trailShape>
export type Target = NonNullable<TrailRow['target']>

/** What the history knows beside its lines. Row `J/trail`, once there is something. */
export class Trail implements Row {
  value: TrailRow | undefined
  dirtyAt = -1
  stored = false
  gone = false

  rowKey(): RowKey<'J'> {
    return 'J/trail'
  }

  /** Its parts are replaced, and never changed. */
  rowValue(): TrailRow {
    return this.value!
  }
}
