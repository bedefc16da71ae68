import { count, flag, list, ms, oneOf, record, type TypeOf, text } from '../row-shape.ts'

// The stored fields of sequences and counters that carry information from one period (year, month or day) to the next,
// such as the seeds (initial values) that clients have sent.

export const seedsField = list(record({ value: text, session: count }))
export type Seeds = TypeOf<typeof seedsField>

/**
 * The stored list of a counter's position at the end of each month, in ascending order. Each item says that the counter
 * had reached the number `last` at the time `wallMs`.
 */
export const monthEndsField = list(record({ last: text, wallMs: ms }))
export type MonthEnds = TypeOf<typeof monthEndsField>

export const ignoredField = list(
  record({
    field: oneOf('prefix', 'start', 'utcOffsetMinutes'),
    want: text,
    client: text,
    /**
     * The company, branch and period of the counter with which `sequence.list` shows this warning about an ignored
     * setting.
     */
    scopeKey: text,
    seenMs: ms,
    isDismissed: flag,
  }),
)
export type IgnoredSettings = TypeOf<typeof ignoredField>
