import { addDays, type Day, dayEndMs, dayOf, dayStartMs } from './calendar.ts'
import { changeDaysOf, productOn } from './extra-units.ts'
import type { LicenseKey } from './license.ts'

// Which of an installation's keys is in force: the one with the highest serial among those that are valid and not replaced.
// The order of their installation does not matter.

type Dated = Pick<LicenseKey, 'serial' | 'validFrom' | 'issuedAt' | 'utcOffsetMinutes'>

/** A time in which one key is in force, with the same units. */
export interface KeyPeriod {
  /** As the vendor signed it: see {@link keyDuring}. */
  readonly key: LicenseKey
  readonly startMs: number
  readonly endMs: number
  readonly firstDay: Day
  readonly lastDay: Day
}

/**
 * From its start on, a key replaces the older keys that began by its first day, or by the day of its issue. They never count
 * again. An older key that begins later stays, so a correction of this year's key does not cancel next year's key.
 */
function replaces(newer: Dated, older: Pick<Dated, 'serial' | 'validFrom'>): boolean {
  const issuedOn = dayOf(Date.parse(newer.issuedAt), newer.utcOffsetMinutes)
  return newer.serial > older.serial && (older.validFrom <= newer.validFrom || older.validFrom <= issuedOn)
}

export function startMsOf({ validFrom, utcOffsetMinutes }: Dated): number {
  return dayStartMs(validFrom, utcOffsetMinutes)
}

/** When the first of these keys replaces a key. Infinite if none does. */
export function replacedMsOf(key: Dated, keys: readonly Dated[]): number {
  return Math.min(...keys.filter((other) => replaces(other, key)).map(startMsOf))
}

/** Whether a cluster that keeps only its last key would lose days of the installed key by this one. */
export function displacesEarly(key: LicenseKey, installed: LicenseKey, nowMs: number): boolean {
  const fromMs = Math.max(nowMs, Date.parse(key.issuedAt), startMsOf(installed))
  const endMs = dayEndMs(installed.validUntil, installed.utcOffsetMinutes)
  return key.serial > installed.serial && fromMs < Math.min(startMsOf(key), endMs)
}

/** The periods of these keys, the earliest first. Between two periods there may be a gap. */
export function scheduleOf(keys: readonly LicenseKey[]): readonly KeyPeriod[] {
  const spans = keys
    .map((key) => ({
      key,
      startMs: startMsOf(key),
      endMs: Math.min(endMsAmong(key, keys), replacedMsOf(key, keys)),
      changes: new Set(changeDaysOf(key).map((day) => dayStartMs(day, key.utcOffsetMinutes))),
    }))
    .sort((one, other) => other.key.serial - one.key.serial)
  const moments = [...new Set(spans.flatMap(({ startMs, endMs, changes }) => [startMs, endMs, ...changes]))]
  moments.sort((one, other) => one - other)
  const periods: KeyPeriod[] = []
  for (const [at, moment] of moments.entries()) {
    const span = spans.find(({ startMs, endMs }) => startMs <= moment && moment < endMs)
    if (span === undefined) continue
    const continues = periods.at(-1)?.key === span.key && !span.changes.has(moment)
    periods.push(periodOf(span.key, continues ? periods.pop()!.startMs : moment, moments[at + 1]!))
  }
  return periods
}

/** The key of a period, with the extra units of its days in the quantities. */
export function keyDuring({ key, firstDay }: KeyPeriod): LicenseKey {
  return { ...key, products: key.products.map((product) => productOn(product, firstDay)) }
}

/** If the next day's key has another time zone, a key lasts until that one begins. */
function endMsAmong({ validUntil, utcOffsetMinutes }: LicenseKey, keys: readonly LicenseKey[]): number {
  const nextDay = addDays(validUntil, 1)
  const following = keys.filter(({ validFrom }) => validFrom === nextDay)
  return Math.max(dayEndMs(validUntil, utcOffsetMinutes), ...following.map(startMsOf))
}

function periodOf(key: LicenseKey, startMs: number, endMs: number): KeyPeriod {
  const dayAt = (ms: number): Day => {
    const day = dayOf(ms, key.utcOffsetMinutes)
    return day < key.validUntil ? day : key.validUntil
  }
  return { key, startMs, endMs, firstDay: dayAt(startMs), lastDay: dayAt(endMs - 1) }
}
