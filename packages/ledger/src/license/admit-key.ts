import { dayEndMs, type LicenseKey } from '@tranca/license-key'
import { replacedMsOf, startMsOf } from '@tranca/license-key/internal'
import { expect } from '@tranca/messages'
import { type Found, invalid, type Refusal, refuse } from '../result.ts'
import { KeyPlan } from './key-plan.ts'
import type { Validity } from './validity.ts'

/** Each key that waits is stored whole. */
const WAITING_MAX = 24

interface Admitted extends Found {
  /** With the new key. Absent below the level at which keys wait. */
  readonly plan?: KeyPlan
}

/** A license key is accepted if it will be in force on some day from today on. */
export function admitKey(validity: Validity, key: LicenseKey): Admitted | Refusal {
  const { serial, validUntil } = key
  const stored = validity.licenseKeys(key.installationId)
  const others = stored.filter((each) => each.serial !== serial)
  const have = Math.max(0, ...others.map((each) => each.serial))
  const nowMs = validity.nowWith(key)
  const keys = [...others, key]
  const plan = validity.hasSchedule ? KeyPlan.of(keys, nowMs) : undefined
  if (serial < have && (plan?.periodOf(key) === undefined || wasReplaced(validity, key))) {
    return refuse('keyOlder', { have, got: serial })
  }
  // What failed its check may be replaced by itself, as the vendor signed it.
  if (others.length < stored.length && validity.restriction === '') {
    return refuse('keyReplayed', { kind: 'license', serial })
  }
  const hasNoDay = validity.hasSchedule && plan?.periodOf(key) === undefined
  if (hasNoDay || nowMs >= dayEndMs(validUntil, key.utcOffsetMinutes)) {
    return refuse('keyExpired', { validUntil, nowMs })
  }
  const waiting = keys.filter((each) => startMsOf(each) > nowMs && replacedMsOf(each, keys) > startMsOf(each))
  if (waiting.length > WAITING_MAX && waiting.includes(key)) {
    return invalid('waitingKeys', waiting.length, expect('range', { min: 0, max: WAITING_MAX }))
  }
  return { ok: true, ...(plan && { plan }) }
}

/** Earlier releases kept only the last key, even one that had not begun. The history still shows the keys before it. */
function wasReplaced(validity: Validity, key: LicenseKey): boolean {
  const { utcOffsetMinutes } = key
  const forgotten = validity.keys
    .filter(({ view, license }) => view.kind === 'license' && license === undefined)
    // The history has no day of issue, so only the first day counts.
    .map(({ view }) => ({ ...view, utcOffsetMinutes, issuedAt: new Date(0).toISOString() }))
  return replacedMsOf(key, forgotten) <= validity.nowMs()
}
