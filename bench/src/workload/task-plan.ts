import { z } from 'zod'
import { different, milliseconds, percent, range, text, whole } from './values.ts'

export type TaskPlan = z.output<typeof taskPlan>
export type TaskOf<Kind extends TaskPlan['kind']> = Extract<TaskPlan, { kind: Kind }>

const names = (min: number) => z.array(text).min(min).superRefine(different())
const reason = (min: number) => z.string().min(min).max(255)
const workMs = range()

/** One thing that a user does. `bench/demonstration.md` explains each kind. */
export const taskPlan = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('code'),
    prefix: text,
    codes: whole(1, 10_000_000),
    /** The number of popular codes. They are used in `hotPercent` of the cases. */
    hot: z.int().min(1),
    hotPercent: percent,
    workMs,
    /** Percentage of tasks that leave all codes at once, as `FreeUsedCode` does. */
    freeAllPercent: percent,
  }),
  z.strictObject({
    kind: z.literal('number'),
    sequence: text,
    workMs,
    cancelPercent: percent,
    abandonPercent: percent,
    crashPercent: percent,
  }),
  z.strictObject({ kind: z.literal('void'), sequence: text, reason: reason(15) }),
  z.strictObject({ kind: z.literal('jump'), sequence: text, by: whole(1, 1_000_000), reason: reason(1) }),
  z.strictObject({
    kind: z.literal('lock'),
    names: names(1),
    count: range(1, 64),
    sharedPercent: percent,
    /** With 0, the task only tries. */
    waitMs: milliseconds,
    workMs,
  }),
  z.strictObject({ kind: z.literal('nested'), names: names(2), waitMs: milliseconds.min(1), workMs }),
  z.strictObject({ kind: z.literal('fast'), sequence: text, blockPercent: percent, block: whole(1, 10_000) }),
  z.strictObject({ kind: z.literal('request'), feature: text, user: text, group: text, workMs }),
])
