// The schemas of the values that many parts of a workload file have.
import { z } from 'zod'

const DAY_MS = 86_400_000

export const text = z.string().min(1)
export const whole = (min: number, max: number) => z.int().min(min).max(max)
export const percent = z.number().min(0).max(100)
export const milliseconds = whole(0, DAY_MS)

/** Milliseconds or counts, both ends included. A file has them as `[from, to]`. */
export type Range = z.output<ReturnType<typeof range>>

export function range(min = 0, max = DAY_MS) {
  return z
    .tuple([whole(min, max), whole(min, max)], 'expected [from, to]')
    .refine(([from, to]) => from <= to, { path: [1], error: 'expected at least the number before it' })
    .transform(([from, to]) => ({ min: from, max: to }))
}

/** An object whose keys are names that the file chooses, as a map. */
export function named<T>(value: z.ZodType<T>) {
  return z.record(z.string(), value).transform((all): ReadonlyMap<string, T> => new Map(Object.entries(all)))
}

export const weights = named(whole(1, 1_000_000)).refine(
  ({ size }) => size > 0,
  'expected at least one name with its weight',
)

/** A check that refuses a list with two equal entries, or with two entries that have the same `field`. */
export function different<T>(field?: keyof T & string) {
  return (list: readonly T[], context: z.RefinementCtx): void => {
    const values = list.map((entry) => (field === undefined ? entry : entry[field]))
    const at = values.findIndex((value, index) => values.indexOf(value) < index)
    const path = field === undefined ? [at] : [at, field]
    if (at >= 0)
      context.addIssue({ code: 'custom', path, message: 'expected a value that no earlier entry has' })
  }
}
