import {
  EMERGENCY_KEYS_MAX,
  type EmergencyKey,
  type KeyBody,
  type LicenseKey,
  readAcceptedBody,
  validityAt,
} from '@tranca/license-key'
import { keyDuring } from '@tranca/license-key/internal'
import type { RequestOf } from '@tranca/protocol'
import type { Duty, OperationResult } from '../operation.ts'
import { refuse } from '../result.ts'
import { changedMeanwhile, seenIn } from '../seen.ts'
import { admitKey } from './admit-key.ts'
import { followCalendar } from './lend.ts'
import type { Licenses } from './licenses.ts'
import { quantityChanges } from './quantities.ts'
import { type Changes, laterChanges, replaceCatalog } from './replace-catalog.ts'
import { followSuccessions, successionRefusal } from './successions.ts'

// `key.installed` installs a license key or an emergency key. The leader has verified the whole key file before
// proposing the command. The ledger decides, in the same way on all members, whether the key is the right one and when
// it is in force. If the new key has fewer units than are in use, the holders keep their units, and no more are granted
// until the use fits.

type KeyFile = RequestOf<'key.installed'>
type Installed = OperationResult<'key.installed'>

export const keyInstalled: Duty<'key.installed'> = (state, file) => {
  const { activation, licenses, history } = state
  const read = readAcceptedBody(file.body)
  if (!read.ok) return refuse('keyDamaged', { ...read.detail })
  const key = read.body
  const have = licenses.validity.key
  // Determine the installation id that the new license key must have. The id from an online activation takes precedence
  // over that of the installed key, which may still belong to an earlier installation with a hardlock (USB or TPM key).
  const expected = activation.installationId ?? have?.installationId ?? key.installationId
  if (expected !== key.installationId) {
    return refuse('keyForOther', { installationId: key.installationId, expected })
  }
  const seen = seenIn(state.core, file)
  const serial = licenses.validity.current()?.view.serial ?? 0
  if (seen !== undefined && seen !== serial) return changedMeanwhile('key', { serial })
  const refusal = successionRefusal(state, file.successions)
  if (refusal !== undefined) return refusal
  const done =
    key.kind === 'license' ? installLicense(licenses, key, file) : installEmergency(licenses, key, file)
  if (done.ok) {
    const { by = '' } = file
    followSuccessions(state, file.successions, by)
    history.write('license.key', { by, value: String(key.serial), reason: key.kind })
  }
  return done
}

function installLicense(licenses: Licenses, key: LicenseKey, file: KeyFile): Installed {
  const { validity } = licenses
  const admitted = admitKey(validity, key)
  if (!admitted.ok) return admitted
  const { plan, period } = admitted
  const start = period.startMs > plan.atMs && { startsOn: period.firstDay, startMs: period.startMs }
  if (period !== plan.period) {
    const [before, after] = [plan.keyBefore(period), keyDuring(period)]
    const changes = { ...laterChanges(licenses, before, after), ...quantityChanges(before, after) }
    validity.installWaiting(key, file, changes)
    followCalendar(licenses)
    return done(licenses, key, { ...changes, ...start }, file.by, 'waiting')
  }
  const effective = plan.effectiveKey()
  const quantities = quantityChanges(validity.key, effective)
  const changes = { ...replaceCatalog(licenses, effective), ...quantities }
  validity.install(key, file, changes, plan)
  followCalendar(licenses)
  return done(licenses, key, { ...changes, ...start }, file.by)
}

function installEmergency(licenses: Licenses, key: EmergencyKey, file: KeyFile): Installed {
  const { validity } = licenses
  if (validity.key === undefined) return refuse('notLicensed', { kind: 'emergency', serial: key.serial })
  const now = validity.nowMs()
  if (validityAt(key, now).state !== 'valid') return refuse('keyExpired', { day: key.day, nowMs: now })
  const isKnown = validity.keys.some(({ view }) => view.kind === 'emergency' && view.serial === key.serial)
  if (isKnown) return refuse('keyReplayed', { kind: 'emergency', serial: key.serial })
  const days = validity.recentDays(key.day)
  // The limit on emergency keys counts days, and not keys. A second key for the same day adds no day, so the limit does
  // not apply to it.
  const isSameDay = days.includes(key.day)
  // The vendor can allow more emergency days than the default, by signing a larger `number` into the emergency key.
  const max = Math.max(EMERGENCY_KEYS_MAX, key.number)
  if (days.length >= max && !isSameDay) {
    return refuse('emergencyExceeded', { max, months: 3, days })
  }
  validity.install(key, file, { added: [], removed: [] })
  return done(licenses, key, { added: [], removed: [], changed: [], reducedBelowUse: [] }, file.by)
}

function done(
  licenses: Licenses,
  { kind, serial }: KeyBody,
  changes: Changes,
  by = '',
  reason: string = kind,
): Installed {
  licenses.core.emitReason('license.key', '', '', 0, by, String(serial), reason)
  licenses.touchAll()
  return { ok: true, value: { kind, serial, ...changes, validity: licenses.validity.state } }
}
