import { diffKeys, distributionOf, type LicenseKey, type Validity, validityAt } from '@tranca/license-key'
import { type KeyPeriod, keyDuring, scheduleOf, startMsOf, stateAt } from '@tranca/license-key/internal'
import type { ResultOf } from '@tranca/protocol'
import { quantityChanges } from './quantities.ts'

/** An answer lists so many of the coming periods. */
const LISTED_MAX = 24

type PlanView = Pick<ResultOf<'license.validity'>, 'coveredUntil' | 'upcoming'>

/** What the installed keys mean at one moment: the key that counts, and what follows it. */
export class KeyPlan {
  readonly atMs: number
  /** The period of this moment. In a gap it is the one before, and before the first key begins it is the first one. */
  readonly period: KeyPeriod
  /** The later periods. */
  readonly upcoming: readonly KeyPeriod[]
  /** The last period that follows without a gap. */
  readonly last: KeyPeriod
  /** Its list of hardlocks counts. A key that has waited must not bring back a device that a newer key has replaced. */
  readonly hardlockKey: LicenseKey
  readonly #keys: readonly LicenseKey[]
  readonly #periods: readonly KeyPeriod[]
  #view: PlanView | undefined

  /** Undefined if none of the keys has a valid day. With the keys of the plan before, it has the same periods. */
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
   * After an outage or a restore, the calendar is behind for an hour. Meanwhile the period that the clocks show counts, if
   * it gives something that this one does not. Nothing expires by such a time, and corrected clocks undo it.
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

  /** The key as it counts at this moment. */
  effectiveKey(): LicenseKey {
    const { hardlock } = this.hardlockKey
    return { ...keyDuring(this.period), ...(hardlock && { hardlock }) }
  }

  /** Keys that follow each other without a gap count as one: only the end of the last one is announced. */
  validity(): Validity {
    const { atMs, period, last } = this
    const { validFrom } = period.key
    const { contingencyMs } = validityAt({ ...last.key, validFrom, validUntil: last.lastDay }, atMs)
    const moments = { startMs: period.startMs, contingencyMs, endMs: last.endMs }
    return { ...moments, state: stateAt({ ...moments, wallMs: atMs }) }
  }

  /** The first period of a key that has not ended. */
  periodOf(key: LicenseKey): KeyPeriod | undefined {
    return [this.period, ...this.upcoming].find((each) => each.key === key && each.endMs > this.atMs)
  }

  /** The key as it counts just before one of the upcoming periods. */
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

/** Whether a key may admit somebody whom the key before it refuses. Removals and smaller quantities do not. */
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
