import { z } from 'zod'
import type { Context } from '../../context.ts'
import { formatMoment } from '../../durations.ts'
import { usage } from '../../errors.ts'

// Machines that have lost their cluster's data look exactly like new ones.
// So `init --config` creates a cluster only until the date that a person gives in `--create-until`.

const DAY_MS = 86_400_000
const DAYS_MAX = 3

/** Returns the end of `--create-until`, or 0 if it is not given. A date lasts to the end of that day in UTC. */
export function permissionEnd(
  { io, texts }: Pick<Context, 'io' | 'texts'>,
  text: string | undefined,
): number {
  if (text === undefined) return 0
  const isDate = z.iso.date().safeParse(text).success
  const isValid = isDate || z.iso.datetime({ offset: true }).safeParse(text).success
  if (isValid && Date.parse(text) <= io.now() + DAYS_MAX * DAY_MS)
    return Date.parse(text) + (isDate ? DAY_MS : 0)
  const values = { text: JSON.stringify(text), days: DAYS_MAX, now: formatMoment(io.now()) }
  throw usage(texts.get('setup.badDate', { ...values, date: tomorrow(io.now()) }))
}

/**
 * Returns true while a cluster may be created. An end too far ahead is refused, because the clock may have fallen back.
 */
export function mayCreate(endMs: number, nowMs: number): boolean {
  return nowMs < endMs && endMs - nowMs <= (DAYS_MAX + 1) * DAY_MS
}

export function tomorrow(nowMs: number): string {
  return new Date(nowMs + DAY_MS).toISOString().slice(0, 10)
}
