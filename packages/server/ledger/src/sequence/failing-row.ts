import { count, ms, record, type TypeOf, text } from '../row-shape.ts'

/** The stored failure counts of a counter's smallest number that was rolled back and is still free or reserved. */
export const failingField = record({
  value: text,
  sinceMs: ms,
  rollbacks: count,
  /** How many rollbacks of the number were caused by a violated unique key, since the counter's last confirmation. */
  violations: count,
  /** How many rollbacks of the number came without a cause from the client, or violated a key before a confirmation. */
  unexplained: count,
})
export type Failing = TypeOf<typeof failingField>
