import {
  dayEndMs,
  EMERGENCY_KEYS_MAX,
  type EmergencyKey,
  type KeyBody,
  type LicenseKey,
  readAcceptedBody,
  validityAt,
} from '@tranca/license-key'
import type { RequestOf, ResultOf } from '@tranca/protocol'
import { NO_CALLER_GROUP } from '../frozen-texts.ts'
import type { Answer, Duty } from '../operation.ts'
import { refuse } from '../result.ts'
import { followCalendar } from './lend.ts'
import type { Licenses } from './licenses.ts'
import { followMetric } from './metric.ts'
import { INSTALLATIONS, type Pool } from './pool.ts'
import { type ProductSpec, specOf } from './product-spec.ts'
import { QUANTITIES_LEVEL, quantityChanges } from './quantities.ts'
import { followSuccessions, successionRefusal } from './successions.ts'
import { joinQueues, leaveQueues } from './waiting.ts'

// key.installed: the node has checked the whole key file before it proposed this. Whether the key is the right one, and
// newer than the installed one, is decided here, once for all members. Units in use that a smaller key does not cover stay
// with their holders; nothing more is granted until it fits.

type KeyFile = RequestOf<'key.installed'>
type Installed = Answer<'key.installed'>

export const keyInstalled: Duty<'key.installed'> = (state, file) => {
  const { activation, licenses, history } = state
  const read = readAcceptedBody(file.body)
  if (!read.ok) return refuse('keyDamaged', { ...read.detail })
  const key = read.body
  const have = licenses.validity.key
  // An activated cluster has left its installation with a hardlock, whose key may still be installed.
  const expected = activation.installationId ?? have?.installationId ?? key.installationId
  if (expected !== key.installationId) {
    return refuse('keyForOther', { installationId: key.installationId, expected })
  }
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
  // A member of the version before cannot read such a product, and refuses the key as well.
  const tooNew = key.products.find(({ consumerKey }) => consumerKey?.includes('callerGroup') === true)
  if (!licenses.isStrict && tooNew !== undefined) {
    return refuse('keyDamaged', { field: 'consumerKey', value: String(tooNew.id), expected: NO_CALLER_GROUP })
  }
  // Another installation has its own numbers.
  const have = validity.key?.installationId === key.installationId ? validity.key : undefined
  // What failed its check may be replaced by itself, as the vendor signed it.
  if (have !== undefined && key.serial === have.serial && validity.restriction === '') {
    return refuse('keyReplayed', { kind: 'license', serial: key.serial })
  }
  if (have !== undefined && key.serial < have.serial) {
    return refuse('keyOlder', { have: have.serial, got: key.serial })
  }
  const now = validity.nowWith(key)
  if (now >= dayEndMs(key.validUntil, key.utcOffsetMinutes)) {
    return refuse('keyExpired', { validUntil: key.validUntil, nowMs: now })
  }
  const quantities = licenses.core.level >= QUANTITIES_LEVEL ? quantityChanges(validity.key, key) : {}
  const changes = { ...replaceCatalog(licenses, key), ...quantities }
  validity.install(key, file, changes)
  followCalendar(licenses)
  return done(licenses, key, changes, file.by)
}

function installEmergency(licenses: Licenses, key: EmergencyKey, file: KeyFile): Installed {
  const { validity } = licenses
  if (validity.key === undefined) return refuse('notLicensed', { kind: 'emergency', serial: key.serial })
  const now = validity.nowMs()
  if (validityAt(key, now).state !== 'valid') return refuse('keyExpired', { day: key.day, nowMs: now })
  const isKnown = validity.keys.some(({ view }) => view.kind === 'emergency' && view.serial === key.serial)
  if (isKnown) return refuse('keyReplayed', { kind: 'emergency', serial: key.serial })
  const days = validity.recentDays(key.day)
  // Days are counted, not keys: a second key for the same day opens nothing more.
  const isSameDay = licenses.isStrict && days.includes(key.day)
  // The vendor may allow more. Then it has signed a larger number.
  const max = licenses.isStrict ? Math.max(EMERGENCY_KEYS_MAX, key.number) : EMERGENCY_KEYS_MAX
  if (days.length >= max && !isSameDay) {
    return refuse('emergencyExceeded', { max, months: 3, days })
  }
  validity.install(key, file, { added: [], removed: [] })
  return done(licenses, key, { added: [], removed: [], changed: [], reducedBelowUse: [] }, file.by)
}

type Changes = Pick<
  ResultOf<'key.installed'>,
  'added' | 'removed' | 'changed' | 'reducedBelowUse' | 'quantities'
>

function done(licenses: Licenses, { kind, serial }: KeyBody, changes: Changes, by = ''): Installed {
  licenses.core.emitReason('license.key', '', '', 0, by, String(serial), kind)
  licenses.touchAll()
  return { ok: true, value: { kind, serial, ...changes, validity: licenses.validity.state } }
}

function replaceCatalog(licenses: Licenses, key: LicenseKey): Changes {
  const { core } = licenses
  const added: number[] = []
  const removed: number[] = []
  const changed: number[] = []
  const reducedBelowUse: Changes['reducedBelowUse'][number][] = []
  const waiting = leaveQueues(licenses)
  const wanted = new Set<number>()
  for (const product of key.products) {
    const spec = specOf(product, licenses.isStrict)
    wanted.add(spec.id)
    const before = licenses.catalog.pool(spec.id, 'production')
    if (before?.listed !== true) added.push(spec.id)
    else if (JSON.stringify(before.spec) !== JSON.stringify(spec)) changed.push(spec.id)
    for (const installation of INSTALLATIONS) {
      const pool = licenses.catalog.openPool(spec, installation)
      pool.listed = true
      if (licenses.isStrict && pool.spec.nature !== spec.nature) changeNature(licenses, pool, spec)
      else pool.setSpec(spec)
      core.rows.mark(pool)
    }
  }
  for (const pool of licenses.catalog.poolList) {
    if (wanted.has(pool.product)) continue
    if (pool.listed && pool.installation === 'production') removed.push(pool.product)
    pool.listed = false
    core.rows.mark(pool)
    // The next key may have it again, and companies report when their numbers change.
    if (pool.isNeeded || (licenses.isStrict && pool.metrics.size > 0)) continue
    licenses.catalog.pools.delete(pool.id)
    core.rows.remove(pool)
  }
  licenses.catalog.read(key)
  licenses.bindSessions()
  licenses.respellGrants()
  for (const pool of licenses.catalog.poolList) {
    licenses.refit(pool)
    followMetric(licenses, pool)
    if (pool.used <= pool.inForce) continue
    const { product, installation, used } = pool
    reducedBelowUse.push({ product, installation, used, total: pool.listed ? pool.total : 0 })
  }
  joinQueues(licenses, waiting)
  const byNumber = (a: number, b: number): number => a - b
  return {
    added: added.sort(byNumber),
    removed: removed.sort(byNumber),
    changed: changed.sort(byNumber),
    reducedBelowUse,
  }
}

/** What counts is another thing now, and units that were kept for named users are anybody's. */
function changeNature({ seats, tally }: Licenses, pool: Pool, spec: ProductSpec): void {
  const wasNamed = pool.spec.nature === 'named'
  tally.leaveOut(pool)
  pool.setSpec(spec)
  tally.include(pool)
  if (wasNamed) seats.forgetNames(pool)
  tally.measure(pool)
}

/** The feature level rose: what is in use or waits is counted by the rules that hold now. */
export function countAnew(licenses: Licenses): void {
  const waiting = leaveQueues(licenses)
  licenses.bindSessions()
  for (const product of licenses.validity.key?.products ?? []) {
    for (const installation of INSTALLATIONS) {
      const pool = licenses.catalog.pool(product.id, installation)
      if (pool === undefined) continue
      pool.setSpec(specOf(product, licenses.isStrict))
      licenses.core.rows.mark(pool)
    }
  }
  licenses.respellGrants()
  for (const pool of licenses.catalog.poolList) licenses.refit(pool)
  joinQueues(licenses, waiting)
}
