import { count, ms, record, type TypeOf, text } from '../row-shape.ts'

/** The stored failure counts of a counter's smallest number that was rolled back and is still free or reserved. */
export const failingField = record({
  value: text,
  sinceMs: ms,
  rollbacks: count,
  /** How many rollbacks of the number were caused by a violated unique key, since the counter's last confirmation. */
  violations: count,
  /**
   * How many rollbacks of the number have no known cause. Either the client stated none, or a unique key was violated and
   * the counter has confirmed another number since.
   */
  unexplained: count,
})
export type Failing = TypeOf<typeof failingField>
