import { count, ms, record, type TypeOf, text } from '../row-shape.ts'

/** The smallest open number of a counter that has come back. */
export const failingField = record({
  value: text,
  sinceMs: ms,
  rollbacks: count,
  /** Those with a violated unique key. */
  violations: count,
  /** Those whose holder has named no cause. */
  unexplained: count,
})
export type Failing = TypeOf<typeof failingField>
