import type { LicenseKey } from '@tranca/license-key'
import { expect } from '@tranca/messages'
import type { RequestOf, ResultOf } from '@tranca/protocol'
import type { MayUse } from '../contract.ts'
import type { Session } from '../graph.ts'
import { UNITS_MAX } from '../limits.ts'
import { byCodeUnits, pageSize } from '../names.ts'
import type { Read } from '../operation.ts'
import { invalid, refuse } from '../result.ts'
import type { LicenseRequest } from './asked.ts'
import { blockedNow } from './blocked.ts'
import type { Borrow } from './borrowed.ts'
import { isText, isWhole } from './checkout.ts'
import { resolveRequest } from './consumer.ts'
import { explain } from './explain.ts'
import type { Grant } from './grant.ts'
import { HOUR_MS } from './hours.ts'
import { keptFromMs } from './keeping.ts'
import { seatsLimitMs } from './lapses.ts'
import { loanById } from './lend.ts'
import type { Licenses } from './licenses.ts'
import { missingUnits } from './missing-units.ts'
import { ownSeat } from './own-seat.ts'
import { INSTALLATIONS, type Pool, poolId } from './pool.ts'
import { requestFieldsOf } from './rules.ts'
import { endField } from './timed-grant-ends.ts'
import { poolsOfPart } from './usage-part.ts'
import { type Running, usageReport } from './usage-report.ts'

type ProductView = ResultOf<'license.list'>['products'][number]
type GrantView = ResultOf<'license.grants'>['grants'][number]
type BorrowView = ResultOf<'license.borrowed'>['borrows'][number]

export const licenseList: Read<'license.list'> = ({ licenses }, { installation }) => {
  const { meter, sessions, sessionsMs } = licenses.tally.overall
  const products = licenses.catalog.poolList
    .filter((pool) => installation === undefined || pool.installation === installation)
    .filter((pool) => pool.listed || pool.isNeeded)
    .map((pool) => productView(licenses, pool))
  const { units, unitsMs, connections, connectionsMs } = meter
  const peaks = { units, unitsMs, connections, connectionsMs, sessions, sessionsMs }
  return { ok: true, value: { products, peaks, validity: licenses.validity.view() } }
}

function productView(licenses: Licenses, pool: Pool): ProductView {
  const { spec, peaks } = pool
  const used = pool.consumption
  const seatsEndMs = seatsLimitMs(licenses, pool)
  const most = spec.nature === 'onDemand' ? pool.metricMax : pool.inForce
  return {
    product: pool.product,
    name: spec.name,
    nature: spec.nature,
    installation: pool.installation,
    total: pool.listed ? pool.total : 0,
    overdraft: pool.listed ? pool.overdraft : 0,
    used,
    resting: pool.resting,
    lingering: pool.lingering,
    available: pool.listed && Number.isFinite(most) ? Math.max(0, most - used) : 0,
    reserved: pool.rules?.unfilled ?? 0,
    borrowed: pool.borrowed,
    assigned: pool.assigned,
    inUse: pool.inUseCount,
    waived: pool.waivedCount,
    query: pool.queryCount,
    queued: pool.queue.size,
    peak: peaks.units,
    peakMs: peaks.unitsMs,
    peakConnections: peaks.connections,
    validity: licenses.validity.state,
    validUntil: licenses.validity.key?.validUntil ?? '',
    ...(!pool.listed && { isDropped: true }),
    ...(seatsEndMs !== undefined && { seatsEndMs }),
  }
}

export const licenseMetrics: Read<'license.metrics'> = (
  { licenses },
  { product, installation },
  _namespace,
  _wallMs,
  mayUse,
) => {
  const pool = licenses.catalog.pool(product, installation)
  if (pool === undefined) return refuse('unknownProduct', { product })
  const metrics = [...pool.metrics].flatMap(([company, counted]) => {
    const own = [counted, counted.other].find((one) => one !== undefined && mayUse(one.namespace ?? ''))
    if (own === undefined) return []
    const { value, atMs, by } = own
    return [{ company, value, atMs, ...(by !== '' && { by }) }]
  })
  return { ok: true, value: { metrics: metrics.sort((a, b) => byCodeUnits(a.company, b.company)) } }
}

export const licenseGrants: Read<'license.grants'> = ({ licenses }, request, _namespace, _wallMs, mayUse) => {
  const { product, user, after, limit, latest } = request
  const { table } = licenses.grants
  const max = pageSize(limit, licenses.core.limits.listMax)
  const views: GrantView[] = []
  for (const grant of latest ? table.back(after) : table.from(after)) {
    if (product !== undefined && grant.pool.product !== product) continue
    if (user !== undefined && grant.subject.user !== licenses.userOf(user)) continue
    if (!mayUse(grant.owner.session.namespace)) continue
    if (views.length === max) return { ok: true, value: { grants: views, next: views[max - 1]!.grant } }
    views.push(grantView(licenses, grant))
  }
  return { ok: true, value: { grants: views } }
}

function grantView(licenses: Licenses, grant: Grant): GrantView {
  const { core, grants } = licenses
  const { pool, seat, owner, subject, idle, taken } = grant
  const { session } = owner
  return {
    grant: grant.order,
    product: pool.product,
    name: pool.spec.name,
    installation: pool.installation,
    feature: grant.feature,
    status: grant.status,
    units: grant.units,
    unit: seat === undefined ? 0 : seat.unit,
    token: grant.token,
    session: session.id,
    client: session.client,
    namespace: session.namespace,
    owner: owner.name,
    user: subject.user,
    group: subject.group,
    company: subject.company,
    host: subject.host,
    sinceMs: grant.sinceMs,
    ...(grant.module !== undefined && { module: grant.module }),
    ...grant.about,
    ...(idle === undefined
      ? {}
      : { idleLeftMs: Math.max(idle.deadlineMs, grants.busyUntilMs(grant)) - core.timeMs }),
    ...(taken === undefined ? {} : { taken: taken.size }),
    ...(grant.activeMs !== undefined && { renewedMs: grant.activeMs }),
    ...(session.isKeeper && { isSeat: true }),
    ...endField(licenses, grant),
  }
}

export const licenseUsage: Read<'license.usage'> = ({ licenses }, read) => {
  return { ok: true, value: usageOf(licenses, read) }
}

export function usageOf(licenses: Licenses, read: RequestOf<'license.usage'>): ResultOf<'license.usage'> {
  const { core } = licenses
  const isIncluded = read.part === undefined ? () => true : poolsOfPart(licenses, read.part)
  const pools = licenses.catalog.poolList.filter(({ id }) => isIncluded(id))
  const { usageDays } = licenses.book
  const report = usageReport(licenses.usage, {
    read,
    isIncluded,
    nameOf: (product) => licenses.catalog.pool(product, 'production')?.spec.name ?? '',
    hasUnits: (product) => licenses.catalog.pool(product, 'production')?.isCounted !== false,
    running: usageDays === 0 ? [] : runningOf(licenses, pools),
    meters: [licenses.tally.overall.meter, ...pools.map(({ peaks }) => peaks)],
    keptFromMs: keptFromMs(core, licenses.book),
    nowMs: core.wallMs,
    limit: pageSize(read.limit, core.limits.listMax),
  })
  const installations = INSTALLATIONS.filter((type) => isIncluded(poolId(0, type)))
  const dataFromMs = firstDataMs(licenses)
  return { ...report, usageDays, installations, ...(Number.isFinite(dataFromMs) && { dataFromMs }) }
}

/**
 * Returns the wall-clock time from which license usage data exists, or infinity if there is none. The result also
 * covers units that have been in use without any change, which have no usage rows yet.
 */
function firstDataMs({ usage, tally, core, book }: Licenses): number {
  const [oldest] = usage.hours()
  const rowsMs = (oldest?.[0] ?? Number.POSITIVE_INFINITY) * HOUR_MS
  if (tally.units === 0) return rowsMs
  return Math.min(rowsMs, Math.max(tally.overall.meter.hour * HOUR_MS, keptFromMs(core, book)))
}

/**
 * Yields the ongoing use of license units that is not yet written to the usage log. Each duration is capped at the
 * log's retention time.
 */
function* runningOf(licenses: Licenses, pools: Licenses['catalog']['poolList']): Generator<Running> {
  const { timeMs, wallMs } = licenses.core
  const longestMs = wallMs - keptFromMs(licenses.core, licenses.book)
  for (const pool of pools) {
    for (let seat = pool.firstSeat; seat !== undefined; seat = seat.next) {
      if (seat.state === 'resting' || seat.accruedMs >= timeMs) continue
      const { user, company } = seat.subject
      yield {
        product: pool.product,
        user,
        company,
        feature: seat.feature,
        units: seat.units,
        ms: Math.min(timeMs - seat.accruedMs, longestMs),
      }
    }
  }
}

export const licenseDenials: Read<'license.denials'> = (
  { licenses, core },
  { after, limit, blocked, missing },
  _namespace,
  wallMs,
  mayUse,
) => {
  const page = licenses.denials.list(after, pageSize(limit, core.limits.listMax), mayUse)
  const value = {
    ...page,
    ...(blocked && { blocked: blockedNow(licenses, wallMs, mayUse) }),
    ...(missing && { missing: missingUnits(licenses, wallMs, mayUse) }),
  }
  return { ok: true, value }
}

export const licenseValidity: Read<'license.validity'> = ({ licenses }) => {
  return { ok: true, value: licenses.validity.view() }
}

export const keyShow: Read<'key.show'> = ({ licenses }, _request, _namespace, _wallMs, mayUse) => {
  const { validity } = licenses
  const { file, view } = validity.current() ?? NO_KEY
  const { serial, installedMs } = view
  return {
    ok: true,
    value: {
      ...file,
      ...withOwnNamespaces(file.body, mayUse),
      serial,
      installedMs,
      validity: validity.view(),
    },
  }
}

/**
 * Returns the body of the license key without the namespaces that the caller may not see. The signature is then empty,
 * because it no longer matches. Returns undefined if nothing has to be hidden.
 */
function withOwnNamespaces(body: string, mayUse: MayUse): { body: string; signature: string } | undefined {
  if (body === '' || mayUse('')) return undefined
  const key: LicenseKey = JSON.parse(body)
  const namespaces = key.namespaces?.filter(({ namespace }) => mayUse(namespace))
  if (namespaces?.length === key.namespaces?.length) return undefined
  return { body: JSON.stringify({ ...key, namespaces }), signature: '' }
}

const NO_KEY = { file: { body: '', signature: '', keyId: '' }, view: { serial: 0, installedMs: 0 } }

export const keyHistory: Read<'key.history'> = ({ licenses }) => {
  return { ok: true, value: { keys: licenses.validity.keys.map(({ view }) => view) } }
}

export const licenseRulesGet: Read<'license.rulesGet'> = ({ licenses }) => {
  return { ok: true, value: licenses.book.rowValue() }
}

export const licenseRulesVersions: Read<'license.rulesVersions'> = ({ licenses }, { version }) => {
  const kept = licenses.book.versions.list().filter(({ id }) => version === undefined || id === version)
  const versions = kept.map(({ id, atMs, by, rules, usageDays }) => {
    const about = { version: id, atMs, by, count: rules.length, usageDays }
    return version === undefined ? about : { ...about, rules }
  })
  return { ok: true, value: { versions } }
}

export const licenseBorrowed: Read<'license.borrowed'> = (
  { licenses },
  request,
  _namespace,
  _wallMs,
  mayUse,
) => {
  const { borrow, product, user, after, limit } = request
  const { borrows } = licenses
  if (borrow !== undefined) {
    const entry = loanById(licenses, borrow)
    const isOwn =
      entry?.namespace === undefined ? mayUse('') || entry?.ticket === borrow : mayUse(entry.namespace)
    return entry === undefined || !isOwn
      ? refuse('unknownBorrow', { borrow })
      : { ok: true, value: { borrows: [borrowView(entry)] } }
  }
  const max = pageSize(limit, licenses.core.limits.listMax)
  const afterOrder = after === undefined ? 0 : Number(after.slice(1))
  const found = [...borrows.values()]
    .filter(({ order, seat, namespace = '' }) => {
      if (!mayUse(namespace)) return false
      if (product !== undefined && seat.pool.product !== product) return false
      return order > afterOrder && (user === undefined || seat.subject.user === licenses.userOf(user))
    })
    .sort((a, b) => a.order - b.order)
  const views = found.slice(0, max).map(borrowView)
  if (found.length <= max) return { ok: true, value: { borrows: views } }
  return { ok: true, value: { borrows: views, next: views[max - 1]!.borrow } }
}

function borrowView({ id, seat, sinceMs, untilWallMs, isReturned }: Borrow): BorrowView {
  const { pool, subject } = seat
  return {
    borrow: id,
    product: pool.product,
    name: pool.spec.name,
    installation: pool.installation,
    user: subject.user,
    units: 1,
    sinceMs,
    untilMs: untilWallMs,
    ...(isReturned && { returned: true }),
  }
}

/**
 * `license.explain` returns the result that a check-out would have now, without making it. If the request names no
 * session or owner, a product that counts by session or owner treats it as a new consumer.
 */
export const licenseExplain: Read<'license.explain'> = ({ licenses }, read, namespace) => {
  const { feature, product, user, group, company, host, units = 1, owner = '', priority = 0 } = read
  const known = read.session === undefined ? undefined : licenses.sessions.table.get(read.session)
  if (read.session !== undefined && known === undefined)
    return refuse('sessionUnknown', { session: read.session })
  const installation =
    read.installation ?? known?.installation ?? licenses.installationOf(namespace, 'production')
  for (const [field, value] of Object.entries({ feature, user, group, company, host, owner })) {
    if (!isText(value)) return invalid(field, typeof value, expect('textWithoutNul'))
  }
  if (!isWhole(units, 1, UNITS_MAX))
    return invalid('units', units, expect('range', { min: 1, max: UNITS_MAX }))
  const session = known ?? ({ id: 0, namespace, client: '', installation } as Session)
  const asked = resolveRequest(licenses, session, {
    ...{ owner, feature, product, user, group, company, host, units, priority },
    ...(read.module !== undefined && { module: read.module }),
    ...requestFieldsOf(read),
  })
  if (!asked.ok) return asked
  const products = licenses.catalog.productsOf(asked.feature, product)!
  const isGranted = licenses.canGive(asked, undefined)
  const { chosen, verdict } = asked
  const { detail } = explain(licenses, asked, products)
  const { tried, rule, holders, queued, place, earliestFreeMs, field: missing, expected } = detail
  const isWaived = isGranted && verdict === 'shared' && isInUse(chosen!, asked)
  const view: ResultOf<'license.explain'> = {
    would: isGranted ? 'grant' : 'refuse',
    product: isGranted ? chosen!.product : 0,
    status: isGranted ? (isWaived ? 'waived' : 'inUse') : '',
    cause: isGranted ? '' : detail.cause,
    ...(!isGranted && missing !== undefined && { field: missing }),
    ...(!isGranted && expected !== undefined && { expected }),
    tried,
    ...(isGranted || rule === undefined ? {} : { rule }),
    holders,
    queued,
    ...(isGranted || place === undefined ? {} : { place }),
    ...(isGranted || earliestFreeMs === undefined ? {} : { earliestFreeMs }),
    validity: licenses.validity.state,
    ...(!isGranted && detail.leaseEnded && { leaseEnded: true }),
  }
  return { ok: true, value: view }
}

function isInUse(pool: Pool, asked: LicenseRequest): boolean {
  const seat = ownSeat(pool, asked)
  return seat !== undefined && (seat.grantCount > 0 || seat.borrows > 0)
}
