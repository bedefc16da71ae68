import { diffKeys, distributionOf, type LicenseKey, type Validity, validityAt } from '@tranca/license-key'
import { type KeyPeriod, keyDuring, scheduleOf, startMsOf, stateAt } from '@tranca/license-key/internal'
import type { ResultOf } from '@tranca/protocol'
import { quantityChanges } from './quantities.ts'

/** The limit on the upcoming periods of license keys that a response lists. */
const LISTED_MAX = 24

type PlanView = Pick<ResultOf<'license.validity'>, 'coveredUntil' | 'upcoming'>

/**
 * The schedule of the installed license keys, evaluated at one moment: the key that is in force, and the periods that
 * follow. A period is a time in which one key is in force with the same units.
 */
export class KeyPlan {
  readonly atMs: number
  /**
   * The current period: the time range around `atMs` in which one license key is in force with the same units. In a gap
   * between keys it is the previous period, and before the first key begins it is the first period.
   */
  readonly period: KeyPeriod
  /** The future periods (time ranges in which one license key is in force with the same units), in order of time. */
  readonly upcoming: readonly KeyPeriod[]
  /**
   * The last period (a time in which one license key is in force) before the first gap in the license. It is the
   * current period if no other period follows directly.
   */
  readonly last: KeyPeriod
  /**
   * The license key whose list of hardlocks (USB or TPM keys) applies: the newest key that has begun. An older key that
   * comes into force later must not bring back a device that a newer key has replaced.
   */
  readonly hardlockKey: LicenseKey
  readonly #keys: readonly LicenseKey[]
  readonly #periods: readonly KeyPeriod[]
  #view: PlanView | undefined

  /**
   * Builds the schedule of these license keys at the time `atMs`. Returns undefined if none of the keys has a valid
   * day. If the plan `before` has the same keys, its period objects are reused.
   */
  static of(keys: readonly LicenseKey[], atMs: number, before?: KeyPlan): KeyPlan | undefined {
    const isSame =
      before !== undefined &&
      keys.length === before.#keys.length &&
      keys.every((key) => before.#keys.includes(key))
    const periods = isSame ? before.#periods : scheduleOf(keys)
    return periods.length === 0 ? undefined : new KeyPlan(keys, periods, atMs)
  }

  private constructor(keys: readonly LicenseKey[], periods: readonly KeyPeriod[], atMs: number) {
    const at = Math.max(
      0,
      periods.findLastIndex(({ startMs }) => startMs <= atMs),
    )
    this.#keys = keys
    this.#periods = periods
    this.atMs = atMs
    this.period = periods[at]!
    this.upcoming = periods.slice(at + 1)
    this.last = this.upcoming.reduce((last, next) => (next.startMs === last.endMs ? next : last), this.period)
    this.hardlockKey = keys
      .filter((key) => key.hardlock && this.period.key.hardlock && startMsOf(key) <= atMs)
      .reduce((newest, key) => (key.serial > newest.serial ? key : newest), this.period.key)
  }

  /**
   * Returns the schedule of license keys evaluated at `clocksMs`, if the key at that time grants more than the current
   * key. Returns this schedule in all other cases.
   * `clocksMs` is a wall-clock time that has jumped forward, for example after an outage or a restore. The ledger needs
   * an hour to confirm such a jump. Meanwhile the new time can start a license key early, but never makes one expire,
   * and correcting the clocks undoes its effect.
   */
  aheadAt(clocksMs: number | undefined): KeyPlan {
    if (clocksMs === undefined || clocksMs <= this.atMs) return this
    const ahead = new KeyPlan(this.#keys, this.#periods, clocksMs)
    if (!ahead.#isCovered) return this
    return !this.#isCovered || givesMore(keyDuring(this.period), keyDuring(ahead.period)) ? ahead : this
  }

  get #isCovered(): boolean {
    return this.period.startMs <= this.atMs && this.atMs < this.period.endMs
  }

  /**
   * Returns the license key in force, with the quantities of the current period and the list of hardlocks (USB or TPM
   * keys) that applies.
   */
  effectiveKey(): LicenseKey {
    const { hardlock } = this.hardlockKey
    return { ...keyDuring(this.period), ...(hardlock && { hardlock }) }
  }

  /**
   * Returns the validity of the license at the time of this schedule. Keys that follow each other without a gap count
   * as one, so the expiry warning is only for the end of the last key.
   */
  validity(): Validity {
    const { atMs, period, last } = this
    const { validFrom } = period.key
    const { contingencyMs } = validityAt({ ...last.key, validFrom, validUntil: last.lastDay }, atMs)
    const moments = { startMs: period.startMs, contingencyMs, endMs: last.endMs }
    return { ...moments, state: stateAt({ ...moments, wallMs: atMs }) }
  }

  /**
   * Returns the first current or future period in which this license key is in force, or undefined if there is none.
   */
  periodOf(key: LicenseKey): KeyPeriod | undefined {
    return [this.period, ...this.upcoming].find((each) => each.key === key && each.endMs > this.atMs)
  }

  /** Returns the license key, with its quantities, that is in force in the period before the given upcoming period. */
  keyBefore(period: KeyPeriod): LicenseKey {
    return keyDuring(this.upcoming[this.upcoming.indexOf(period) - 1] ?? this.period)
  }

  view(): PlanView {
    if (this.upcoming.length === 0) return {}
    this.#view ??= {
      coveredUntil: this.last.lastDay,
      upcoming: this.upcoming.slice(0, LISTED_MAX).map((period) => ({
        serial: period.key.serial,
        startMs: period.startMs,
        endMs: period.endMs,
        validFrom: period.firstDay,
        validUntil: period.lastDay,
        ...quantityChanges(this.keyBefore(period), keyDuring(period)),
      })),
    }
    return this.#view
  }
}

/**
 * Returns true if the license key `key` may grant a request that the key `before` refuses. Removed products and smaller
 * quantities never have that effect.
 */
function givesMore(before: LicenseKey, key: LicenseKey): boolean {
  const { changed, features } = diffKeys(before, key, [])
  const had = new Map(before.products.map((product) => [product.id, distributionOf(product)]))
  const hasMoreUnits = key.products.some((product) => {
    const [from, to] = [had.get(product.id), distributionOf(product)]
    return from === undefined || to.production > from.production || to.development > from.development
  })
  const hasOtherTerms = changed.some(({ field }) => field !== 'quantity' && !field.startsWith('distribution'))
  return hasMoreUnits || hasOtherTerms || features.added.length + features.changed.length > 0
}
