import { isValue } from '@tranca/protocol'
import { periodAt } from '../emergency/number-form.ts'
import type { ResultOf } from '../operations.ts'

// The ways in which databases and spreadsheets write a number or a period.

export type Spec = ResultOf<'sequence.get'>['spec']

/** `000.000.001`, as an invoice prints it, or `1,234`. One group of zeros, as in `17.000`, may be a fraction. */
const GROUPED = /^(?![1-9]\d*[.,]000$)\d{1,3}([., \u00a0])\d{3}(?:\1\d{3})*$/

/** The value with its full width; undefined: the text is no number of the sequence. */
export function valueIn(
  text: string,
  { digits, width }: Spec,
  prefixes: readonly string[],
): string | undefined {
  const plain = withoutFraction(text)
  const bare = (written: string) => {
    const rest = GROUPED.test(written) ? written.replace(/\D/g, '') : written
    const value = /^\d+$/.test(rest) ? rest.replace(/^0+/, '').padStart(width, '0') : rest
    return isValue(value, digits, width) ? value : undefined
  }
  if (isValue(plain, digits, width)) return plain
  for (const prefix of prefixes) {
    if (/^\d+$/.test(prefix)) {
      // Only the length tells such a prefix from the number. In a numeric column it has lost its own zeros.
      const whole = plain.padStart(prefix.length + width, '0')
      const isPrefixed =
        plain.length > width && whole.length === prefix.length + width && whole.startsWith(prefix)
      if (isPrefixed) return bare(whole.slice(prefix.length))
    } else if (plain.startsWith(prefix)) {
      const value = bare(plain.slice(prefix.length).trim())
      if (value !== undefined) return value
    }
  }
  return bare(plain)
}

const periodLengths = { never: 0, year: 4, month: 7, day: 10 } as const

const ISO_DAY = /^(\d{4})(?:[-/]?(0[1-9]|1[0-2])(?:[-/]?([0-2]\d|3[01])(?:[ T](.*))?)?)?$/
/** Which of the first two numbers is the month is not known. */
const OTHER_DAY = /^(\d\d?)[-/.](\d\d?)[-/.](\d{4})(?: (.*))?$/
const TIME = /^(\d\d?)(?::?(\d\d))?(?::?\d\d(?:[.,]\d+)?)? *(?:([AP])M)? *(.*)$/i
const OFFSET = /^(?:Z|UTC|GMT)?(?:([-+])(\d\d?)(?::?(\d\d))?)?$/i
const YEAR_EDGES: Readonly<Record<string, string>> = { '1 1': '01-01', '31 12': '12-31', '12 31': '12-31' }
const DAY_MS = 86_400_000

/** The period of a period, day or moment; undefined: it is none, says too little, or has a time zone without an offset. */
export function periodOf(text: string, spec: Spec): string | undefined {
  const plain = withoutFraction(text)
  const [, one, other, onlyYear, otherTime] = OTHER_DAY.exec(plain) ?? []
  const [, year = onlyYear, month, day, time = otherTime] = ISO_DAY.exec(plain) ?? []
  const whole = [year, month, day].filter(Boolean).join('-')
  const length = periodLengths[spec.reset]
  if (whole.length < length) return undefined
  const [, hours, minutes = 0, half, zone = ''] = TIME.exec(time?.trim() ?? '') ?? []
  // A zone changes the year only on its first or last day, and those are known in either order.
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

/** A driver gives a DATE column as midnight, local or in UTC: that is a day. Any other `Date` is a moment. */
export function textOfDate(date: Date): string {
  const ms = date.getTime()
  if (Number.isNaN(ms)) return String(date)
  const midnight = [ms - date.getTimezoneOffset() * 60_000, ms].find((one) => one % DAY_MS === 0)
  return midnight === undefined ? date.toISOString() : new Date(midnight).toISOString().slice(0, 10)
}

/** Equal for codes that differ only by zeros or by case: 0101 and 101. */
export function looseCode(text: string): string {
  return withoutFraction(text)
    .replace(/^0+(?=.)/, '')
    .toLowerCase()
}

/** `17.00` is 17. `17.000` may be seventeen thousand, and stays. */
function withoutFraction(text: string): string {
  return text.endsWith('0') ? text.replace(/^(\d+)[.,]0(?:0|000+)?$/, '$1') : text
}
