import { complaint } from './errors.ts'

const DAY_MS = 86_400_000
const DAY = /^\d{4}-\d{2}-\d{2}$/

/** A time to come: `02:30` (the next one), or as {@link parseMoment} takes it. Answers epoch ms. */
export function parseComing(flag: string, text: string, nowMs: number): number {
  const clock = /^([01]?\d|2[0-3]):([0-5]\d)$/.exec(text)
  const next = new Date(nowMs)
  next.setHours(Number(clock?.[1]), Number(clock?.[2]), 0, 0)
  // By the calendar, because a day may have 23 or 25 hours.
  if (clock && next.getTime() <= nowMs) next.setDate(next.getDate() + 1)
  const ms = clock ? next.getTime() : /^\d{4}-/.test(text) ? parseMoment(flag, text, nowMs) : Number.NaN
  if (ms > nowMs) return ms
  throw complaint('notFuture', { flag, text })
}

/** The end of a period, as {@link parseMoment} takes it. A day includes itself: it ends at 24:00 here. */
export function parseEnd(flag: string, text: string, nowMs: number): number {
  const ms = parseMoment(flag, text, nowMs)
  return DAY.test(text) ? new Date(ms).setHours(24, 0, 0, 0) : ms
}

/**
 * A point in time as people write it: `2026-11-22` (its midnight here), `2026-11-22T08:00`, an instant with its
 * zone, or how long ago: `24h`, `7d`. Answers epoch ms.
 */
export function parseMoment(flag: string, text: string, nowMs: number): number {
  const ago = /^(\d{1,6})([mhd])$/.exec(text)
  if (ago) return nowMs - Number(ago[1]) * (ago[2] === 'm' ? 60_000 : ago[2] === 'h' ? 3_600_000 : DAY_MS)
  const day = DAY.test(text)
  const instant = /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}(:\d{2}(\.\d{1,3})?)?(Z|[+-]\d{2}:\d{2})?$/.test(text)
  // Without a zone, a day and an hour is taken as local; a day alone would be taken as UTC.
  const ms = day ? Date.parse(`${text}T00:00`) : instant ? Date.parse(text) : Number.NaN
  // Date.parse takes 31 November for 1 December.
  if (Number.isNaN(ms) || new Date(text.slice(0, 10)).getUTCDate() !== Number(text.slice(8, 10))) {
    throw complaint('notMoment', { flag, text })
  }
  return ms
}
