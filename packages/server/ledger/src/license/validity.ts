import {
  addMonths,
  type Day,
  dayOf,
  type EmergencyKey,
  type KeyBody,
  type LicenseKey,
  validityAt,
} from '@tranca/license-key'
import { type KeyPeriod, replacedMsOf, type Succession, startMsOf } from '@tranca/license-key/internal'
import type { LedgerCause, ResultOf } from '@tranca/protocol'
import type { KeyView } from '../contract.ts'
import type { Core } from '../core.ts'
import type { Hardlocks } from '../hardlock/hardlocks.ts'
import { SEAT_ENDS_LEVEL } from '../levels.ts'
import type { Row, RowKey } from '../rows.ts'
import { Calendar } from './calendar.ts'
import { Deadline } from './deadline.ts'
import { HOUR_MS } from './hours.ts'
import { KeyPlan } from './key-plan.ts'
import { type KeyFile, KeyRecord } from './key-record.ts'
import type { ValidityRow } from './row-shapes.ts'

const DAY_MS = 24 * HOUR_MS
const KEYS_MAX = 500

export type ValidityState = ValidityRow['state']
type KeyChanges = Pick<KeyView, 'added' | 'removed' | 'quantities'>
type Failure = NonNullable<ValidityRow['failure']>

/**
 * The installed license keys and their validity, which decides whether license units may be granted. Stored as row
 * `v/validity`.
 */
export class Validity implements Row {
  readonly #core: Core
  readonly #hardlocks: Hardlocks
  readonly #changed: () => void
  readonly keys: KeyRecord[] = []
  /**
   * The license key that is in force today, including today's temporary extra units. Undefined before the first key is
   * installed.
   */
  key: LicenseKey | undefined = undefined
  /**
   * The callback that runs just before `key` changes because the calendar has reached another license key or other
   * quantities. `sinceMs` is the calendar time of that change, which may have passed while the cluster was off.
   */
  onTakeOver: (key: LicenseKey, sinceMs: number) => void = () => {}
  #plan: KeyPlan | undefined = undefined
  emergency: EmergencyKey | undefined = undefined
  readonly #calendar: Calendar
  /**
   * The time from which the days without an online validation are counted. It is the time of the last validation, or
   * else of the installation of the first license key.
   */
  #validatedMs = 0
  /** The time of the last successful online validation by the vendor, or 0 if there has been none. */
  #onlineMs = 0
  /**
   * The first day whose license usage has not been sent to the vendor, in days since 1970 (UTC). It is 0 if no usage
   * was ever sent.
   */
  #sentDay = 0
  /**
   * Whether the vendor's terms of use, as accepted, require usage reports: `required`, `notRequired`, or `withheld`
   * (required, but sending is turned off). It is '' if the vendor has not stated this.
   */
  #usageTerms = ''
  /**
   * The license units that the customer has bought but not assigned to any installation. The vendor reports them with
   * each license key. That key's serial number is stored too, because the figures are outdated once another key is in
   * force.
   */
  #undistributed: ValidityRow['undistributed'] = undefined
  /** The reason why the last online validation of the license key failed. Undefined if it did not fail. */
  #failure: Failure | undefined = undefined
  #successions: readonly Succession[] = []
  #restriction = ''
  #state: ValidityState = 'unlicensed'
  #reason = ''
  #endMs = 0
  /** The calendar time since which the license has been expired or restricted. Undefined while it is neither. */
  lapsedMs: number | undefined = undefined
  #deadline: Deadline | undefined = undefined
  dirtyAt = -1
  stored = false
  gone = false

  /**
   * @param changed called when the license becomes usable again, so that check-outs that were blocked can be tried
   *   again
   */
  constructor(core: Core, hardlocks: Hardlocks, changed: () => void) {
    this.#core = core
    this.#calendar = new Calendar(core)
    this.#hardlocks = hardlocks
    this.#changed = changed
  }

  get state(): ValidityState {
    return this.#state
  }

  /** True once the calendar has been set for the first time. From then on, this object has a stored row. */
  get exists(): boolean {
    return this.#calendar.exists
  }

  /** The reason why the license key failed its integrity check, or '' if it did not fail. */
  get restriction(): string {
    return this.#restriction
  }

  /** The replacements of the vendor's signing key that the cluster has accepted. */
  get successions(): readonly Succession[] {
    return this.#successions
  }

  follow({ predecessor, successor, signature, countersignature }: Succession): void {
    this.#successions = [...this.#successions, { predecessor, successor, signature, countersignature }]
    this.#core.rows.mark(this)
  }

  /**
   * The future periods of the license. A new period begins when a waiting license key comes into force, or when
   * temporary extra units begin or end.
   */
  get upcoming(): readonly KeyPeriod[] {
    return this.#plan?.upcoming ?? []
  }

  /**
   * Returns the stored license keys of one installation, one for each serial number. Serial numbers of different
   * installations cannot be compared.
   */
  licenseKeys(installationId: string | undefined): readonly LicenseKey[] {
    const keys = this.keys.map(({ license }) => license)
    const own = keys.filter((key) => key !== undefined).filter((key) => key.installationId === installationId)
    return [...new Map(own.map((key) => [key.serial, key])).values()]
  }

  /**
   * The time at which the license ends, including the keys that follow the current one without a gap. While the license
   * runs on an emergency key, it is the end of that key's day. It is 0 if no key is installed.
   */
  get endMs(): number {
    return this.#endMs
  }

  get deadline(): Deadline | undefined {
    return this.#deadline
  }

  nowMs(): number {
    return this.#calendar.nowMs()
  }

  /** Returns the current time according to the members' wall clocks. See {@link Calendar.clocksMs}. */
  clocksMs(): number {
    return this.#calendar.clocksMs()
  }

  /**
   * Returns the reason why no new license units may be granted, such as an expired key. Returns undefined if units may
   * be granted.
   */
  refusal(): LedgerCause | undefined {
    if (this.#lacksHardlock) return 'noHardlock'
    return this.#refusalOfKey()
  }

  /**
   * True if the license key is valid but the hardlock (USB or TPM key) is missing. No new units are granted then, but a
   * consumer that already has a unit may share it with further check-outs.
   */
  get allowsSharing(): boolean {
    return this.#lacksHardlock && this.#refusalOfKey() === undefined
  }

  /**
   * True if the leader has reported that it has no hardlock (USB or TPM key), or if it must prove that it has one and
   * has not done so.
   */
  get #lacksHardlock(): boolean {
    const hardlocks = this.#hardlocks
    return hardlocks.isMissing || (hardlocks.isUnproved && !hardlocks.isExcused && this.asksForHardlock)
  }

  /**
   * True if the license key requires a hardlock (USB or TPM key), and no emergency key waives that requirement today.
   */
  get asksForHardlock(): boolean {
    const { key } = this
    if (key?.hardlock === undefined) return false
    const day = dayOf(this.nowMs(), key.utcOffsetMinutes)
    return !this.recentDays(day).includes(day)
  }

  #refusalOfKey(): LedgerCause | undefined {
    if (this.#state === 'valid' || this.#state === 'contingency' || this.#state === 'emergency')
      return undefined
    return this.#state === 'unlicensed' ? 'notLicensed' : this.#state
  }

  /**
   * Updates the calendar with the time of the members' clocks, and re-evaluates the validity of the license. Returns
   * false only if the time is a large forward jump that is not confirmed yet.
   */
  tell(wallMs: number): boolean {
    const isBelieved = this.#calendar.tell(wallMs, this.key !== undefined)
    this.#core.rows.mark(this)
    this.refresh()
    return isBelieved
  }

  /**
   * Records a successful online validation of the license key. The time that the vendor signed in its response can
   * correct the calendar.
   */
  validated({
    signedMs,
    sentDay,
    usageTerms,
    undistributed,
  }: { readonly signedMs?: number; readonly sentDay?: number } & Pick<
    ResultOf<'license.validity'>,
    'usageTerms' | 'undistributed'
  >): void {
    if (signedMs !== undefined) this.#calendar.set(this.#calendar.afterSigned(signedMs))
    this.#validatedMs = this.nowMs()
    this.#onlineMs = this.nowMs()
    this.#failure = undefined
    if (sentDay !== undefined) this.#sentDay = sentDay
    if (usageTerms !== undefined) this.#usageTerms = usageTerms
    if (undistributed !== undefined) {
      const products = undistributed.map(({ product, name, units }) => ({ product, name, units }))
      this.#undistributed = products.length > 0 ? { serial: this.key?.serial ?? 0, products } : undefined
    }
    this.#core.rows.mark(this)
    this.refresh()
  }

  /**
   * Makes the cluster send its license usage to the vendor again from this day on. Call it when usage is added to a day
   * that may already have been sent.
   */
  sendAgainFrom(day: number): void {
    if (day >= this.#sentDay) return
    this.#sentDay = day
    this.#core.rows.mark(this)
  }

  notValidated(failure: Omit<Failure, 'sinceMs'>): void {
    this.#failure = { ...failure, sinceMs: this.#failure?.sinceMs ?? this.nowMs() }
    this.#core.rows.mark(this)
  }

  /** Returns the time that the ledger's calendar would have if this license key were installed now. */
  nowWith(license: LicenseKey): number {
    // A license key that is older than an installed one never adjusts the calendar. An old key, together with a clock
    // that was set back, could otherwise move the calendar into the past.
    const isOlder = this.licenseKeys(license.installationId).some(({ serial }) => serial > license.serial)
    return isOlder ? this.nowMs() : this.#calendar.afterIssue(Date.parse(license.issuedAt))
  }

  restrict(reason: string): void {
    if (!this.exists) this.tell(this.#core.wallMs)
    this.#restriction = reason
    this.#core.rows.mark(this)
    this.refresh()
  }

  /** Stores a license key or an emergency key, and puts it in force at once. */
  install(body: KeyBody, file: KeyFile, changes: KeyChanges, plan?: KeyPlan): void {
    this.#store(body, file, changes)
    if (body.kind === 'license') {
      if (this.key === undefined) this.#validatedMs = this.nowMs()
      this.#failure = undefined
      this.#restriction = ''
      this.#plan = plan
      this.#changeKey(plan?.effectiveKey() ?? body)
    } else this.emergency = body
    this.#core.rows.mark(this)
    this.refresh()
  }

  /** Stores a license key that will come into force on a later day. */
  installWaiting(body: LicenseKey, file: KeyFile, changes: KeyChanges): void {
    this.#store(body, file, changes)
    this.refresh()
  }

  #changeKey(key: LicenseKey): void {
    // Check whether the new license key requires a hardlock (USB or TPM key) and the previous one did not. The leader
    // then gets a short time to prove that it has the device.
    const isNew = key.hardlock !== undefined && this.key?.hardlock === undefined
    if (isNew) this.#hardlocks.excuse()
    this.#hardlocks.dropEscrows()
    this.key = key
  }

  /** Sets `key` to the license key that is in force at the calendar's current time, among the stored keys. */
  #followSchedule(): void {
    const before = this.#plan
    const keys = this.licenseKeys(this.key?.installationId)
    const plan = KeyPlan.of(keys, this.nowMs(), before)?.aheadAt(this.#calendar.unconfirmedMs())
    this.#plan = plan
    if (plan === undefined || this.key === undefined) return
    if (plan.period === before?.period && plan.hardlockKey === before.hardlockKey) return
    const key = plan.effectiveKey()
    const { serial, hardlock, products } = this.key
    const isOtherKey =
      key.serial !== serial || (before !== undefined && before.period.key !== plan.period.key)
    if (isOtherKey || key.products.some(({ quantity }, at) => quantity !== products[at]?.quantity))
      this.onTakeOver(key, Math.max(plan.period.startMs, before?.atMs ?? plan.atMs))
    // When another license key comes into force, give the leader a short time to prove its hardlock (USB or TPM key)
    // again. Even a leader that was just elected has proved it only for the previous license key.
    if (isOtherKey && key.hardlock !== undefined) this.#hardlocks.excuse()
    if (isOtherKey || key.hardlock !== hardlock) this.#changeKey(key)
    else this.key = key
  }

  #store(body: KeyBody, file: KeyFile, { added, removed, quantities }: KeyChanges): void {
    const core = this.#core
    if (!this.exists) this.tell(core.wallMs)
    const isLicense = body.kind === 'license'
    if (isLicense) {
      this.#calendar.setByLicense(this.nowWith(body))
      this.#validatedMs = Math.min(this.#validatedMs, this.nowMs())
    }
    const view: KeyView = {
      kind: body.kind,
      serial: body.serial,
      installedMs: core.wallMs,
      validFrom: isLicense ? body.validFrom : body.day,
      validUntil: isLicense ? body.validUntil : body.day,
      added,
      removed,
      ...(quantities && { quantities }),
    }
    const record = new KeyRecord(core.nextOrder(), view, file, body)
    this.keys.push(record)
    core.rows.mark(record)
    if (isLicense) this.#dropReplacedBodies(body)
    while (this.keys.length > KEYS_MAX) {
      const oldest = this.keys.findIndex((key) => !this.#mustKeep(key))
      core.rows.remove(this.keys.splice(oldest, 1)[0]!)
    }
  }

  /**
   * Deletes the content of the license keys that have been replaced, and keeps only their history entries. Keys are
   * renewed every day, and a large one has 256 KiB. This runs only when a key is installed, and not when a waiting key
   * comes into force. So if the calendar ran ahead and is corrected, the earlier key is still there.
   */
  #dropReplacedBodies(newest: LicenseKey): void {
    const keys = this.licenseKeys(newest.installationId)
    const kept = keys.filter((key) => replacedMsOf(key, keys) > Math.max(this.nowMs(), startMsOf(key)))
    for (const record of this.keys) {
      if (record.license === undefined || kept.includes(record.license)) continue
      record.dropBody()
      this.#core.rows.mark(record)
    }
  }

  /**
   * Returns true if the record of a key must be kept. That is the case for a license key that is not replaced, and for
   * an emergency key of the last three months, which counts toward the limit on emergency days.
   */
  #mustKeep(record: KeyRecord): boolean {
    if (record.license !== undefined) return true
    if (record.view.kind === 'license') return record.view.serial === this.key?.serial
    return this.recentDays(dayOf(this.nowMs(), 0)).includes(record.view.validFrom)
  }

  /** Returns the days that had an emergency key, within the three months up to and including `day`. */
  recentDays(day: Day): Day[] {
    const before = addMonths(day, -3)
    const days = this.keys
      .filter(({ view }) => view.kind === 'emergency' && view.validFrom <= day && view.validFrom > before)
      .map(({ view }) => view.validFrom)
    return [...new Set(days)]
  }

  /**
   * Returns the record of the license key whose list of hardlocks (USB or TPM keys) applies, if that is a newer key
   * than the one in force. Returns undefined in all other cases.
   */
  hardlockRecord(): KeyRecord | undefined {
    const plan = this.#plan
    if (plan === undefined || plan.hardlockKey === plan.period.key) return undefined
    return this.keys.findLast(({ license }) => license === plan.hardlockKey)
  }

  current(): KeyRecord | undefined {
    const planned = this.#plan?.period.key
    if (planned !== undefined) return this.keys.findLast(({ license }) => license === planned)
    for (let at = this.keys.length - 1; at >= 0; at -= 1) {
      if (this.keys[at]!.view.kind === 'license') return this.keys[at]
    }
    return undefined
  }

  /** Recomputes the validity state of the license, and sets a timer for the next time at which the state may change. */
  refresh(): void {
    const core = this.#core
    const was = this.#state
    const wasReason = this.#reason
    const couldNot = this.refusal() !== undefined
    this.#followSchedule()
    const nextMs = this.#updateState()
    if (core.level >= SEAT_ENDS_LEVEL) this.lapsedMs = this.#lapseBeganMs()
    if (this.#deadline !== undefined) core.timers.clear(this.#deadline)
    this.#deadline = undefined
    if (nextMs !== undefined) this.#arm(core.timeMs + Math.min(nextMs - this.nowMs(), DAY_MS))
    if (this.#state === was && this.#reason === wasReason) {
      core.rows.mark(this)
      return
    }
    core.rows.mark(this)
    core.emitReason('license.validity', '', '', 0, '', this.#state, this.#reason)
    if (couldNot && this.refusal() === undefined) this.#changed()
  }

  #lapseBeganMs(): number | undefined {
    const now = this.nowMs()
    if (this.#state !== 'expired' && this.#state !== 'restricted') return undefined
    const emergencyEndMs = this.emergency ? validityAt(this.emergency, now).endMs : 0
    const beganMs = this.#state === 'expired' ? Math.max(this.#endMs, emergencyEndMs) : now
    return Math.min(this.lapsedMs ?? beganMs, now)
  }

  #arm(deadlineMs: number): void {
    this.#deadline = new Deadline(deadlineMs, 0, () => this.refresh())
    this.#core.timers.set(this.#deadline)
  }

  /**
   * Sets the validity state of the license, its reason and its end. Returns the next calendar time at which the state
   * may change, or undefined if there is none.
   */
  #updateState(): number | undefined {
    const { key } = this
    if (key === undefined) {
      this.#setState('unlicensed', '', 0)
      return undefined
    }
    const now = this.nowMs()
    const { state, startMs, contingencyMs, endMs } = this.#plan?.validity() ?? validityAt(key, now)
    const toleranceDays = key.onlineValidation?.toleranceDays ?? Number.POSITIVE_INFINITY
    const toleratedMs = this.#validatedMs + toleranceDays * DAY_MS
    if (this.#restriction !== '') this.#setState('restricted', this.#restriction, endMs)
    else if (state === 'notYet') this.#setState('restricted', 'notYet', endMs)
    else if (state === 'expired') this.#setState('expired', 'ended', endMs)
    else if (state === 'contingency') this.#setState('contingency', 'endsSoon', endMs)
    else if (now >= toleratedMs) this.#setState('contingency', 'notValidated', endMs)
    else this.#setState('valid', '', endMs)
    const moments = [startMs, contingencyMs, endMs, toleratedMs, this.upcoming[0]?.startMs ?? endMs]
    const { emergency } = this
    if (emergency !== undefined) {
      const day = validityAt(emergency, now)
      // An emergency key does not enable a license key that has failed its integrity check, because the quantities in
      // that license key may be forged.
      const isDoubtful = this.#restriction !== ''
      const isUseless = this.#state === 'valid' || this.#state === 'contingency' || isDoubtful
      if (!isUseless && day.state === 'valid') this.#setState('emergency', emergency.day, day.endMs)
      moments.push(day.startMs, day.endMs)
    }
    let next: number | undefined
    for (const moment of moments) {
      if (moment > now && Number.isFinite(moment) && (next === undefined || moment < next)) next = moment
    }
    return next
  }

  #setState(state: ValidityState, reason: string, endMs: number): void {
    this.#state = state
    this.#reason = reason
    this.#endMs = endMs
  }

  emergencyDays(): string[] {
    const { key } = this
    return key === undefined ? [] : this.recentDays(dayOf(this.nowMs(), key.utcOffsetMinutes))
  }

  view(): ResultOf<'license.validity'> {
    const { key } = this
    return {
      state: this.#state,
      reason: this.#reason,
      endMs: this.#endMs,
      calendarMs: this.exists ? this.nowMs() : 0,
      validatedMs: this.#validatedMs,
      serial: key?.serial ?? 0,
      customer: key?.customer.name ?? '',
      installationId: key?.installationId ?? '',
      validFrom: key?.validFrom ?? '',
      validUntil: key?.validUntil ?? '',
      emergencies: this.emergencyDays(),
      ...(this.#onlineMs > 0 && { onlineMs: this.#onlineMs }),
      ...(this.#sentDay > 0 && { sentDay: this.#sentDay }),
      ...(this.#failure !== undefined && { failure: this.#failure }),
      ...(this.#usageTerms !== '' && { usageTerms: this.#usageTerms }),
      ...(this.#undistributed !== undefined &&
        this.#undistributed.serial === key?.serial && { undistributed: this.#undistributed.products }),
      ...this.#plan?.view(),
    }
  }

  rowKey(): RowKey<'v'> {
    return 'v/validity'
  }

  rowValue(): ValidityRow {
    return {
      ...this.#calendar.value(),
      validatedMs: this.#validatedMs,
      restriction: this.#restriction,
      state: this.#state,
      reason: this.#reason,
      endMs: this.#endMs,
      deadlineMs: this.#deadline === undefined ? -1 : this.#deadline.deadlineMs,
      ...(this.#onlineMs > 0 && { onlineMs: this.#onlineMs }),
      ...(this.#sentDay > 0 && { sentDay: this.#sentDay }),
      ...(this.#failure !== undefined && { failure: this.#failure }),
      ...(this.#usageTerms !== '' && { usageTerms: this.#usageTerms }),
      ...(this.#undistributed !== undefined && { undistributed: this.#undistributed }),
      ...(this.#successions.length > 0 && { successions: this.#successions }),
      ...(this.lapsedMs !== undefined && { lapsedMs: this.lapsedMs }),
      ...(this.#plan !== undefined && { plannedMs: this.#plan.atMs }),
    }
  }

  /**
   * Restores the validity from its stored row. The license keys must be restored first, in the order of their
   * installation.
   */
  restore(row: ValidityRow): void {
    this.#calendar.restore(row)
    this.#onlineMs = row.onlineMs ?? 0
    this.#sentDay = row.sentDay ?? 0
    this.#usageTerms = row.usageTerms ?? ''
    this.#undistributed = row.undistributed
    this.#successions = row.successions ?? []
    this.#failure = row.failure
    this.#validatedMs = row.validatedMs
    this.#restriction = row.restriction
    this.#state = row.state
    this.#reason = row.reason
    this.#endMs = row.endMs
    this.lapsedMs = row.lapsedMs
    if (row.plannedMs !== undefined) {
      this.#plan = KeyPlan.of(this.licenseKeys(this.key?.installationId), row.plannedMs)
      this.key = this.#plan?.effectiveKey() ?? this.key
    }
    if (row.deadlineMs >= 0) this.#arm(row.deadlineMs)
    this.stored = true
  }

  restoreKey(record: KeyRecord, body: KeyBody | undefined): void {
    record.stored = true
    this.keys.push(record)
    if (body?.kind === 'license') this.key = body
    else if (body !== undefined) this.emergency = body
  }
}
