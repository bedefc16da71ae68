import { z } from 'zod'
import type { Context } from '../../context.ts'
import { formatMoment } from '../../durations.ts'
import { usage } from '../../errors.ts'

// Empty machines that have lost their cluster look exactly like new ones. So only a person's dated permission creates one.

const DAY_MS = 86_400_000
const DAYS_MAX = 3

/** When the permission of `--create-until` ends; 0 without one. A date lasts to the end of that day in UTC. */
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

/** A clock that has fallen far back does not revive an old permission. */
export function mayCreate(endMs: number, nowMs: number): boolean {
  return nowMs < endMs && endMs - nowMs <= (DAYS_MAX + 1) * DAY_MS
}

export function tomorrow(nowMs: number): string {
  return new Date(nowMs + DAY_MS).toISOString().slice(0, 10)
}
