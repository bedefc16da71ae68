import { complaint } from './errors.ts'

const DAY_MS = 86_400_000
const DAY = /^\d{4}-\d{2}-\d{2}$/

/** Parses a future time into epoch milliseconds: the next `02:30`, or a date as {@link parseMoment} takes it. */
export function parseComing(flag: string, text: string, nowMs: number): number {
  const clock = /^([01]?\d|2[0-3]):([0-5]\d)$/.exec(text)
  const next = new Date(nowMs)
  next.setHours(Number(clock?.[1]), Number(clock?.[2]), 0, 0)
  // Add a calendar day, and not 24 hours, because a day may have 23 or 25.
  if (clock && next.getTime() <= nowMs) next.setDate(next.getDate() + 1)
  const ms = clock ? next.getTime() : /^\d{4}-/.test(text) ? parseMoment(flag, text, nowMs) : Number.NaN
  if (ms > nowMs) return ms
  throw complaint('notFuture', { flag, text })
}

/** Parses the end of a period, like {@link parseMoment}. A date means the end of that day in local time. */
export function parseEnd(flag: string, text: string, nowMs: number): number {
  const ms = parseMoment(flag, text, nowMs)
  return DAY.test(text) ? new Date(ms).setHours(24, 0, 0, 0) : ms
}

/**
 * Parses a time into epoch milliseconds: `2026-11-22` (local midnight), `2026-11-22T08:00` with or without a zone, or
 * an age such as `24h` or `7d`.
 */
export function parseMoment(flag: string, text: string, nowMs: number): number {
  const ago = /^(\d{1,6})([mhd])$/.exec(text)
  if (ago) return nowMs - Number(ago[1]) * (ago[2] === 'm' ? 60_000 : ago[2] === 'h' ? 3_600_000 : DAY_MS)
  const day = DAY.test(text)
  const instant = /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}(:\d{2}(\.\d{1,3})?)?(Z|[+-]\d{2}:\d{2})?$/.test(text)
  // Append a time to a bare date, which `Date.parse` would otherwise read as UTC and not as local time.
  const ms = day ? Date.parse(`${text}T00:00`) : instant ? Date.parse(text) : Number.NaN
  // Refuse a day that the month does not have, because `Date.parse` reads 31 November as 1 December.
  if (Number.isNaN(ms) || new Date(text.slice(0, 10)).getUTCDate() !== Number(text.slice(8, 10))) {
    throw complaint('notMoment', { flag, text })
  }
  return ms
}
