import { withoutFraction } from '@tranca/protocol/internal/numbers'
import { periodAt } from '../emergency/number-form.ts'
import type { ResultOf } from '../operations.ts'

// This file parses periods and codes in the various formats that databases and spreadsheets write.

export type Spec = ResultOf<'sequence.get'>['spec']

const periodLengths = { never: 0, year: 4, month: 7, day: 10 } as const

const ISO_DAY = /^(\d{4})(?:[-/]?(0[1-9]|1[0-2])(?:[-/]?([0-2]\d|3[01])(?:[ T](.*))?)?)?$/
/**
 * Matches a date with the year at the end, such as `21/11/2026`. It is unknown which of the first two numbers is the
 * month.
 */
const YEAR_LAST_DATE = /^(\d\d?)[-/.](\d\d?)[-/.](\d{4})(?: (.*))?$/
const TIME = /^(\d\d?)(?::?(\d\d))?(?::?\d\d(?:[.,]\d+)?)? *(?:([AP])M)? *(.*)$/i
const OFFSET = /^(?:Z|UTC|GMT)?(?:([-+])(\d\d?)(?::?(\d\d))?)?$/i
const YEAR_EDGES: Readonly<Record<string, string>> = { '1 1': '01-01', '31 12': '12-31', '12 31': '12-31' }
const DAY_MS = 86_400_000

/**
 * Returns the sequence's period for a text that is a period, a date or a timestamp. Returns undefined if the text is
 * none of these, is not precise enough for the period, or has a time zone that is not a UTC offset.
 */
export function periodOf(text: string, spec: Spec): string | undefined {
  const plain = withoutFraction(text)
  const [, one, other, onlyYear, otherTime] = YEAR_LAST_DATE.exec(plain) ?? []
  const [, year = onlyYear, month, day, time = otherTime] = ISO_DAY.exec(plain) ?? []
  const whole = [year, month, day].filter(Boolean).join('-')
  const length = periodLengths[spec.reset]
  if (whole.length < length) return undefined
  const [, hours, minutes = 0, half, zone = ''] = TIME.exec(time?.trim() ?? '') ?? []
  // For a date like `31/12/2026`, only the year is used. A time zone can change the year only on January 1 or December
  // 31, and those two dates are recognizable in either order of day and month.
  const edge = YEAR_EDGES[`${Number(one)} ${Number(other)}`]
  if (zone === '' || (onlyYear !== undefined && edge === undefined)) return whole.slice(0, length)
  const offset = OFFSET.exec(zone)
  if (offset === null) return undefined
  const [, sign = '+', zoneHours = 0, zoneMinutes = 0] = offset
  const hour = half === undefined ? Number(hours) : (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0)
  const ahead = Number(`${sign}1`) * (Number(zoneHours) * 60 + Number(zoneMinutes))
  const dayMs = Date.parse(onlyYear === undefined ? whole : `${whole}-${edge}`)
  return Number.isNaN(dayMs)
    ? undefined
    : periodAt(spec, dayMs + (hour * 60 + Number(minutes) - ahead) * 60_000)
}

/**
 * Converts a `Date` to ISO text. A `Date` at local or UTC midnight becomes a day without a time, because drivers return
 * a DATE column that way. Any other `Date` becomes a full timestamp.
 */
export function textOfDate(date: Date): string {
  const ms = date.getTime()
  if (Number.isNaN(ms)) return String(date)
  const midnight = [ms - date.getTimezoneOffset() * 60_000, ms].find((one) => one % DAY_MS === 0)
  return midnight === undefined ? date.toISOString() : new Date(midnight).toISOString().slice(0, 10)
}

/**
 * Normalizes a code, such as that of a company or branch, for comparison. Codes that differ only by leading zeros or by
 * letter case, such as 0101 and 101, give the same result.
 */
export function looseCode(text: string): string {
  return withoutFraction(text)
    .replace(/^0+(?=.)/, '')
    .toLowerCase()
}
