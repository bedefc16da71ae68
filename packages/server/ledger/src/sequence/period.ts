import type { ResetPeriod } from '../contract.ts'

const DAY_MS = 86_400_000
const MINUTE_MS = 60_000

/**
 * Returns the period that contains the time `wallMs` at the given UTC offset. Depending on `reset`, it looks like
 * `2026`, `2026-11` or `2026-11-21`, or is empty for `never`.
 */
export function periodOf(wallMs: number, utcOffsetMinutes: number, reset: ResetPeriod): string {
  if (reset === 'never') return ''
  const { year, month, day } = civilDay(Math.floor((wallMs + utcOffsetMinutes * MINUTE_MS) / DAY_MS))
  const yearText = String(year).padStart(4, '0')
  if (reset === 'year') return yearText
  const monthText = `${yearText}-${two(month)}`
  return reset === 'month' ? monthText : `${monthText}-${two(day)}`
}

/** Returns true if `text` is a valid period for `reset`, in exactly the format that `periodOf` returns. */
export function isPeriod(text: string, reset: ResetPeriod): boolean {
  const startMs = Date.parse(text)
  return Number.isFinite(startMs) && periodOf(startMs, 0, reset) === text
}

/**
 * Returns the last millisecond of a year, month or day at the given UTC offset. Returns Infinity if `period` is any
 * other text, because that period never ends.
 */
export function endOfPeriodMs(period: string, utcOffsetMinutes: number): number {
  if (!/^\d{4}(-\d\d){0,2}$/.test(period)) return Number.POSITIVE_INFINITY
  const [year = 0, month = 12, day] = period.split('-').map(Number)
  const nextMs = day === undefined ? Date.UTC(year, month) : Date.UTC(year, month - 1, day + 1)
  return nextMs - utcOffsetMinutes * MINUTE_MS - 1
}

/**
 * Converts a count of days since 1970-01-01 to a date of the proleptic Gregorian calendar. The calculation begins each
 * year in March, so that a leap day is the last day of its year. A cycle of 400 years has 146,097 days.
 */
function civilDay(days: number): { year: number; month: number; day: number } {
  const fromEra = days + 719_468 // days from 0000-03-01 to 1970-01-01
  const era = Math.floor(fromEra / 146_097)
  const dayOfEra = fromEra - era * 146_097
  const yearOfEra = Math.floor(
    (dayOfEra -
      Math.floor(dayOfEra / 1_460) +
      Math.floor(dayOfEra / 36_524) -
      Math.floor(dayOfEra / 146_096)) /
      365,
  )
  const dayOfYear = dayOfEra - (365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100))
  const monthFromMarch = Math.floor((5 * dayOfYear + 2) / 153)
  const day = dayOfYear - Math.floor((153 * monthFromMarch + 2) / 5) + 1
  const month = monthFromMarch < 10 ? monthFromMarch + 3 : monthFromMarch - 9
  return { year: yearOfEra + era * 400 + (month <= 2 ? 1 : 0), month, day }
}

function two(number: number): string {
  return number < 10 ? `0${number}` : String(number)
}
