import { dayEndMs, type LicenseKey } from '@tranca/license-key'
import { type KeyPeriod, replacedMsOf, startMsOf } from '@tranca/license-key/internal'
import { expect } from '@tranca/messages'
import { type Found, invalid, type Refusal, refuse } from '../result.ts'
import { KeyPlan } from './key-plan.ts'
import type { Validity } from './validity.ts'

/**
 * The limit on installed license keys whose first day is in the future. There is a limit because each of these keys is
 * stored in full.
 */
const WAITING_MAX = 24

interface Admitted extends Found {
  /** The schedule of license keys, including the new key. */
  readonly plan: KeyPlan
  /** The period of the schedule in which the new key comes into force. */
  readonly period: KeyPeriod
}

/**
 * Decides whether a license key may be installed. A key is accepted only if it will be in force today or on a later
 * day.
 */
export function admitKey(validity: Validity, key: LicenseKey): Admitted | Refusal {
  const { serial, validUntil } = key
  const stored = validity.licenseKeys(key.installationId)
  const others = stored.filter((each) => each.serial !== serial)
  const have = Math.max(0, ...others.map((each) => each.serial))
  const nowMs = validity.nowWith(key)
  const keys = [...others, key]
  const plan = KeyPlan.of(keys, nowMs)
  const period = plan?.periodOf(key)
  if (serial < have && (period === undefined || wasReplaced(validity, key))) {
    return refuse('keyOlder', { have, got: serial })
  }
  // Refuse a license key whose serial number is already installed, unless the stored key has failed its integrity
  // check. In that case the vendor's original file may be installed again.
  if (others.length < stored.length && validity.restriction === '') {
    return refuse('keyReplayed', { kind: 'license', serial })
  }
  if (plan === undefined || period === undefined || nowMs >= dayEndMs(validUntil, key.utcOffsetMinutes)) {
    return refuse('keyExpired', { validUntil, nowMs })
  }
  const waiting = keys.filter((each) => startMsOf(each) > nowMs && replacedMsOf(each, keys) > startMsOf(each))
  if (waiting.length > WAITING_MAX && waiting.includes(key)) {
    return invalid('waitingKeys', waiting.length, expect('range', { min: 0, max: WAITING_MAX }))
  }
  return { ok: true, plan, period }
}

/**
 * Returns true if this license key was already replaced by a key whose content has been deleted. The history entry of a
 * deleted key is enough to decide that. Rows that earlier releases wrote have the content of only the last installed
 * key, even if its first day is in the future.
 */
function wasReplaced(validity: Validity, key: LicenseKey): boolean {
  const { utcOffsetMinutes } = key
  const forgotten = validity.keys
    .filter(({ view, license }) => view.kind === 'license' && license === undefined)
    // `replacedMsOf` needs a date of issue for each license key, but the key's history entry has none. Use a date in
    // 1970, so that only the key's first valid day affects the result.
    .map(({ view }) => ({ ...view, utcOffsetMinutes, issuedAt: new Date(0).toISOString() }))
  return replacedMsOf(key, forgotten) <= validity.nowMs()
}
