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
import { COUNTING_LEVEL, FEATURE_LEVEL, SCHEDULE_LEVEL } from '../levels.ts'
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

/** Whether licenses may be given out. Row `v/validity`. */
export class Validity implements Row {
  readonly #core: Core
  readonly #hardlocks: Hardlocks
  readonly #changed: () => void
  readonly keys: KeyRecord[] = []
  /** The license key as it counts today, with the extra units of today. */
  key: LicenseKey | undefined = undefined
  /** Called just before the calendar changes `key`. */
  onTakeOver: (key: LicenseKey) => void = () => {}
  #plan: KeyPlan | undefined = undefined
  emergency: EmergencyKey | undefined = undefined
  readonly #calendar: Calendar
  /** From here on the days without a validation count: the last one, or the installation of the first key. */
  #validatedMs = 0
  /** The last validation by the vendor; 0 = none yet. */
  #onlineMs = 0
  /** The first day, counted from 1970 in UTC, whose usage the vendor does not have; 0 = none was sent. */
  #sentDay = 0
  /** What the accepted terms of use said about usage; '' = the vendor has not said it. */
  #usageTerms = ''
  /** Why the last online validation failed. */
  #failure: Failure | undefined = undefined
  #successions: readonly Succession[] = []
  #restriction = ''
  #state: ValidityState = 'unlicensed'
  #reason = ''
  #endMs = 0
  #deadline: Deadline | undefined = undefined
  dirtyAt = -1
  stored = false
  gone = false

  /** `changed` is called when check-outs may succeed that did not before. */
  constructor(core: Core, hardlocks: Hardlocks, changed: () => void) {
    this.#core = core
    this.#calendar = new Calendar(core)
    this.#hardlocks = hardlocks
    this.#changed = changed
  }

  get state(): ValidityState {
    return this.#state
  }

  /** Something was told to it, so it has a row. */
  get exists(): boolean {
    return this.#calendar.exists
  }

  /** Why the key failed its check of integrity; '' if it did not. */
  get restriction(): string {
    return this.#restriction
  }

  /** The changes of the vendor's key that the cluster has followed. */
  get successions(): readonly Succession[] {
    return this.#successions
  }

  follow({ predecessor, successor, signature, countersignature }: Succession): void {
    this.#successions = [...this.#successions, { predecessor, successor, signature, countersignature }]
    this.#core.rows.mark(this)
  }

  /** Whether keys wait for their day. If not, the last installed key counts. */
  get hasSchedule(): boolean {
    return this.#core.level >= SCHEDULE_LEVEL
  }

  /** The periods that begin later: a waiting key takes over, or extra units begin or end. */
  get upcoming(): readonly KeyPeriod[] {
    return this.#plan?.upcoming ?? []
  }

  /** The stored license keys of an installation. Another installation has its own serials. */
  licenseKeys(installationId: string | undefined): readonly LicenseKey[] {
    const keys = this.hasSchedule ? this.keys.map(({ license }) => license) : [this.key]
    const own = keys.filter((key) => key !== undefined).filter((key) => key.installationId === installationId)
    return [...new Map(own.map((key) => [key.serial, key])).values()]
  }

  /** End of what is in force, and of the keys that follow it without a gap; 0 = nothing is. */
  get endMs(): number {
    return this.#endMs
  }

  get deadline(): Deadline | undefined {
    return this.#deadline
  }

  nowMs(): number {
    return this.#calendar.nowMs()
  }

  /** See {@link Calendar.clocksMs}. */
  clocksMs(): number {
    return this.#calendar.clocksMs()
  }

  /** Why nothing is given out, if so. */
  refusal(): LedgerCause | undefined {
    if (this.#lacksHardlock) return 'noHardlock'
    return this.#refusalOfKey()
  }

  /** Nothing new is given out, and yet whoever has a unit may take it again. */
  get allowsSharing(): boolean {
    const isKnown = this.#core.level >= COUNTING_LEVEL
    return isKnown && this.#lacksHardlock && this.#refusalOfKey() === undefined
  }

  /** The leader said so, or has not proved the contrary. */
  get #lacksHardlock(): boolean {
    const hardlocks = this.#hardlocks
    return hardlocks.isMissing || (hardlocks.isUnproved && !hardlocks.isExcused && this.asksForHardlock)
  }

  /** The license key does, and no emergency key does without it today. */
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

  /** What the clocks of the members say. True if it is believed. */
  tell(wallMs: number): boolean {
    const isBelieved = this.#calendar.tell(wallMs, this.key !== undefined)
    this.#core.rows.mark(this)
    if (isBelieved || this.hasSchedule) this.refresh()
    return isBelieved
  }

  /** The vendor has validated the key, and signed the time. */
  validated(
    wallMs: number,
    {
      signedMs,
      sentDay,
      usageTerms,
    }: { readonly signedMs?: number; readonly sentDay?: number; readonly usageTerms?: string },
  ): void {
    if (this.#core.level < COUNTING_LEVEL) {
      this.tell(wallMs)
      this.#validatedMs = Math.max(this.#validatedMs, Math.min(wallMs, this.nowMs()))
    } else {
      if (signedMs !== undefined) this.#calendar.set(this.#calendar.afterSigned(signedMs))
      this.#validatedMs = this.nowMs()
      this.#onlineMs = this.nowMs()
      this.#failure = undefined
      if (sentDay !== undefined) this.#sentDay = sentDay
      if (usageTerms !== undefined && this.#core.level >= FEATURE_LEVEL) this.#usageTerms = usageTerms
    }
    this.#core.rows.mark(this)
    this.refresh()
  }

  /** Usage of this day has come after the vendor got the day. */
  sendAgainFrom(day: number): void {
    if (day >= this.#sentDay) return
    this.#sentDay = day
    this.#core.rows.mark(this)
  }

  notValidated(failure: Omit<Failure, 'sinceMs'>): void {
    this.#failure = { ...failure, sinceMs: this.#failure?.sinceMs ?? this.nowMs() }
    this.#core.rows.mark(this)
  }

  /** The calendar if this license were installed now. */
  nowWith(license: LicenseKey): number {
    if (this.#core.level < COUNTING_LEVEL) return this.nowMs()
    // An old key and a clock that is set back must not bring back past days.
    const isOlder = this.licenseKeys(license.installationId).some(({ serial }) => serial > license.serial)
    return isOlder ? this.nowMs() : this.#calendar.afterIssue(Date.parse(license.issuedAt))
  }

  restrict(reason: string): void {
    if (!this.exists) this.tell(this.#core.wallMs)
    this.#restriction = reason
    this.#core.rows.mark(this)
    this.refresh()
  }

  /** A key came into force. */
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

  /** A key will come into force on a later day. */
  installWaiting(body: LicenseKey, file: KeyFile, changes: KeyChanges): void {
    this.#store(body, file, changes)
    this.refresh()
  }

  #changeKey(key: LicenseKey): void {
    // (Members of the version before write no such thing into their rows.)
    const isNew = key.hardlock !== undefined && this.key?.hardlock === undefined
    if (isNew && this.#hardlocks.needsProofs) this.#hardlocks.excuse()
    this.#hardlocks.dropEscrows()
    this.key = key
  }

  /** Makes `key` what the stored keys and the calendar say. */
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
      this.onTakeOver(key)
    // A leader that was elected just now has made its proof for the verifiers of the key before.
    if (isOtherKey && key.hardlock !== undefined) this.#hardlocks.excuse()
    if (isOtherKey || key.hardlock !== hardlock) this.#changeKey(key)
    else this.key = key
  }

  #store(body: KeyBody, file: KeyFile, { added, removed, quantities }: KeyChanges): void {
    const core = this.#core
    if (!this.exists) this.tell(core.wallMs)
    const isLicense = body.kind === 'license'
    if (isLicense && core.level >= COUNTING_LEVEL) {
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
    if (isLicense && core.level >= COUNTING_LEVEL) this.#dropReplacedBodies(body)
    while (this.keys.length > KEYS_MAX) {
      const oldest = this.keys.findIndex((key) => !this.#isInForce(key))
      core.rows.remove(this.keys.splice(oldest, 1)[0]!)
    }
  }

  /**
   * Keys are renewed every day, and a large one has 256 KiB. Of the replaced ones, the history is enough. A take-over drops
   * nothing: if the calendar ran ahead and is corrected, the earlier key is still there.
   */
  #dropReplacedBodies(newest: LicenseKey): void {
    const keys = this.hasSchedule ? this.licenseKeys(newest.installationId) : [newest]
    const kept = keys.filter((key) => replacedMsOf(key, keys) > Math.max(this.nowMs(), startMsOf(key)))
    for (const record of this.keys) {
      if (record.license === undefined || kept.includes(record.license)) continue
      record.dropBody()
      this.#core.rows.mark(record)
    }
  }

  /** The license keys that are not replaced, and emergency keys of the last three months, which count. */
  #isInForce(record: KeyRecord): boolean {
    if (this.hasSchedule && record.license !== undefined) return true
    if (record.view.kind === 'license') return record.view.serial === this.key?.serial
    return this.recentDays(dayOf(this.nowMs(), 0)).includes(record.view.validFrom)
  }

  /** Days of emergency keys within the three months before `day`. */
  recentDays(day: Day): Day[] {
    const before = addMonths(day, -3)
    const days = this.keys
      .filter(({ view }) => view.kind === 'emergency' && view.validFrom <= day && view.validFrom > before)
      .map(({ view }) => view.validFrom)
    return this.#core.level >= COUNTING_LEVEL ? [...new Set(days)] : days
  }

  /** The record of a newer key than the current one, if its list of hardlocks counts. */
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

  /** Finds the state again and sets the time at which it may change by itself. */
  refresh(): void {
    const core = this.#core
    const was = this.#state
    const wasReason = this.#reason
    const couldNot = this.refusal() !== undefined
    if (this.hasSchedule) this.#followSchedule()
    const nextMs = this.#judge()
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

  #arm(deadlineMs: number): void {
    this.#deadline = new Deadline(deadlineMs, 0, () => this.refresh())
    this.#core.timers.set(this.#deadline)
  }

  /** Sets state, reason and end; returns when to look again. */
  #judge(): number | undefined {
    const { key } = this
    if (key === undefined) {
      this.#become('unlicensed', '', 0)
      return undefined
    }
    const now = this.nowMs()
    const { state, startMs, contingencyMs, endMs } = this.#plan?.validity() ?? validityAt(key, now)
    const toleranceDays = key.onlineValidation?.toleranceDays ?? Number.POSITIVE_INFINITY
    const toleratedMs = this.#validatedMs + toleranceDays * DAY_MS
    if (this.#restriction !== '') this.#become('restricted', this.#restriction, endMs)
    else if (state === 'notYet') this.#become('restricted', 'notYet', endMs)
    else if (state === 'expired') this.#become('expired', 'ended', endMs)
    else if (state === 'contingency') this.#become('contingency', 'endsSoon', endMs)
    else if (now >= toleratedMs) this.#become('contingency', 'notValidated', endMs)
    else this.#become('valid', '', endMs)
    const moments = [startMs, contingencyMs, endMs, toleratedMs, this.upcoming[0]?.startMs ?? endMs]
    const { emergency } = this
    if (emergency !== undefined) {
      const day = validityAt(emergency, now)
      // A key that is not what the vendor signed stays shut: its quantities may be anybody's.
      const isDoubtful = this.#core.level >= COUNTING_LEVEL && this.#restriction !== ''
      const isUseless = this.#state === 'valid' || this.#state === 'contingency' || isDoubtful
      if (!isUseless && day.state === 'valid') this.#become('emergency', emergency.day, day.endMs)
      moments.push(day.startMs, day.endMs)
    }
    let next: number | undefined
    for (const moment of moments) {
      if (moment > now && Number.isFinite(moment) && (next === undefined || moment < next)) next = moment
    }
    return next
  }

  #become(state: ValidityState, reason: string, endMs: number): void {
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
      ...(this.#successions.length > 0 && { successions: this.#successions }),
      ...(this.#plan !== undefined && { plannedMs: this.#plan.atMs }),
    }
  }

  /** After the keys, which come in the order of their numbers. */
  restore(row: ValidityRow): void {
    this.#calendar.restore(row)
    this.#onlineMs = row.onlineMs ?? 0
    this.#sentDay = row.sentDay ?? 0
    this.#usageTerms = row.usageTerms ?? ''
    this.#successions = row.successions ?? []
    this.#failure = row.failure
    this.#validatedMs = row.validatedMs
    this.#restriction = row.restriction
    this.#state = row.state
    this.#reason = row.reason
    this.#endMs = row.endMs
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
