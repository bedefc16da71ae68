import type { Admin, NodeReport, RequestOf, ResultOf } from '@tranca/client'
import { collect, pagesOf } from '@tranca/client/internal'
import type { Rights } from '@tranca/gateway'
import { examineMembers, type MemberFacts } from '@tranca/health'
import { type LeaderFacts, readHistory, type SourceName, sourceNames, sources } from '@tranca/health/internal'
import type { LicenseKey } from '@tranca/license-key'
import { graceMs, LateMembers } from './late-members.ts'
import { type Metric, metricRows } from './lists/named.ts'
import { siteRows } from './lists/sites.ts'
import { type InFlight, NamedReading } from './named-reading.ts'
import {
  allCounters,
  allDoubts,
  allGaps,
  allHoldings,
  allReconciliations,
  queuedLocks,
  withReconciliations,
} from './names.ts'
import { readNumbers } from './numbers/state.ts'
import { Reading, ReadingFamily, rowsOf } from './reading.ts'
import { rowId } from './row-id.ts'
import { recentMs, shortagesOf } from './shortages.ts'
import type { Denial, KeyNames, Product } from './views.ts'

export type { Denial, Product } from './views.ts'
export type Grant = ResultOf<'license.grants'>['grants'][number]
export type UsageBy = RequestOf<'license.usage'>['by']
export type UsagePart = NonNullable<RequestOf<'license.usage'>['part']>
export type Usage = ResultOf<'license.usage'>['rows'][number]

/** The size of one page of recent refusals. It is small, because there are usually few. */
const recentPageSize = 200
const dayMs = 24 * 3_600_000

/** The factor by which callers with limited rights ask the members less often. Each of them opens its own connections. */
const limitedSlowdown = 3
const factsFreshMs: Partial<Record<SourceName, number>> = {
  license: 1_000,
  blocked: 2_000,
  key: 10_000,
  gateUnits: 10_000,
}

/** Everything that pages show, each read once for all who share this cache. */
export class Readings {
  /** True if the callers of this cache are limited to namespaces. It then reads nothing about the whole cluster. */
  readonly isTenant: boolean
  readonly licenses = new Reading((admin) => admin.request({ op: 'license.list' }))
  readonly grants = new Reading((admin) => allGrants(admin))
  /** One page of the latest grants, the newest first. */
  readonly latestGrants = new Reading(async (admin) => {
    for await (const { grants } of pagesOf(admin, { op: 'license.grants', latest: true })) return grants
    return []
  })
  readonly sessions = new Reading((admin) => allSessions(admin))
  readonly denials = new Reading((admin) => allDenials(admin))
  /** The people who cannot work now for lack of a license. */
  readonly shortages = new Reading(
    async (admin) => {
      const [denials, key, licenses] = await Promise.all([
        denialsSince(admin, Date.now() - recentMs),
        this.key.get(admin),
        this.licenses.get(admin),
      ])
      const { products, validity } = licenses.value
      const { missing = [] } =
        denials.length === 0 ? {} : await admin.request({ op: 'license.denials', limit: 1, missing: true })
      const contract = { key: key.value, products, missing, undistributed: validity.undistributed }
      return shortagesOf((request) => admin.request({ op: 'license.explain', ...request }), denials, contract)
    },
    { freshMs: 2_000 },
  )
  readonly #late = new LateMembers()
  /** The members' status reports. They cost the members almost nothing, and are the only sign that one is gone. */
  readonly nodes: Reading<readonly NodeReport[]>
  /** What the members find out about their machines. */
  readonly machines: Reading<MemberFacts>
  readonly key = new Reading(readKey, { freshMs: 10_000 })
  readonly policy = new Reading((admin) => admin.request({ op: 'policy.get' }), { freshMs: 5_000 })
  readonly holdings
  /** The locks that have waiters. They are read each second, while a long list of all locks is read rarely. */
  readonly queues
  readonly counters
  readonly gaps
  readonly numbers
  readonly doubts
  /** What the rules of health need from the leader. */
  readonly facts: ReadonlyMap<SourceName, Reading<LeaderFacts>> = new Map(
    sourceNames.map((name) => [
      name,
      new Reading((admin) => sources[name](admin, Date.now()), { freshMs: factsFreshMs[name] ?? 5_000 }),
    ]),
  )
  readonly history = new Reading(allHistory)
  /** The lines of the history. The limit covers all that are kept, unless many wait to be exported. */
  readonly timeline = new Reading((admin) => readHistory(admin, 4_000))
  readonly named = new Reading(allNamed)
  readonly sites = new Reading(async (admin) =>
    (await admin.request({ op: 'site.list' })).sites.flatMap(siteRows),
  )
  readonly metrics = new Reading(async (admin) => {
    const { value } = await this.licenses.get(admin)
    const all: Metric[] = []
    for (const one of value.products.filter(
      ({ nature, total, isDropped }) => nature === 'onDemand' && (total > 0 || isDropped),
    )) {
      const { product, installation } = one
      const { metrics } = await admin.request({ op: 'license.metrics', product, installation })
      // Other installations than production get rows only if they have reports, because their limit is the same.
      if (installation === 'production' || metrics.length > 0) all.push(...metricRows(one, metrics))
    }
    return all as readonly Metric[]
  })
  /** The use of the last days by product, user, company, or company and product. The key is `days by part`. */
  readonly usage = new ReadingFamily(
    async (admin, key) => {
      const [days, by, part] = key.split(' ') as [string, UsageBy, UsagePart]
      const { value } = await this.key.get(admin)
      const endMs = startOfDay(Date.now(), value.utcOffsetMinutes) + dayMs
      return usageOfPart(admin, { fromMs: endMs - Number(days) * dayMs, toMs: endMs, by, part })
    },
    { freshMs: 10_000 },
  )
  /** The hourly use of whole days (UTC), and which days the vendor has received. The key is the number of days. */
  readonly usageDays = new ReadingFamily(
    async (admin, days) => {
      const endMs = startOfDay(Date.now(), 0) + dayMs
      const [hours, validity] = await Promise.all([
        allUsage(admin, endMs - Number(days) * dayMs, endMs, 'hour'),
        admin.request({ op: 'license.validity' }),
      ])
      return { hours, validity }
    },
    { freshMs: 10_000 },
  )
  /** Use of today by product, and by hour. */
  readonly today = new Reading((admin) => this.#today(admin), { freshMs: 5_000 })

  /** The people who were refused today: all of them, and by cause. */
  readonly refusedToday = new Reading(
    async (admin) => {
      const { value, isOutdated } = await this.today.get(admin)
      const { fromMs, hours } = isOutdated ? await this.#today(admin) : value
      const isNobody = hours.every(({ denied }) => denied === 0)
      const users = isNobody ? [] : await allUsage(admin, fromMs, fromMs + dayMs, 'user')
      const refusedBy: Record<string, number> = {}
      for (const cause of users.flatMap(({ denials }) => Object.keys(denials))) {
        refusedBy[cause] = (refusedBy[cause] ?? 0) + 1
      }
      return { refused: users.filter(({ denied }) => denied > 0).length, refusedBy }
    },
    { freshMs: 5_000 },
  )

  /** @param inFlight the count of rows that are being read for all callers with limited rights together */
  constructor({ isLimited, namespaces }: Rights = { isLimited: false }, inFlight?: InFlight) {
    this.isTenant = namespaces !== undefined
    const slowdown = isLimited ? limitedSlowdown : 1
    this.nodes = new Reading(
      async (admin) => this.#late.fill(await admin.statusOfAll({ deadlineMs: graceMs }), performance.now()),
      { freshMs: slowdown * 1_000, restFactor: 0 },
    )
    this.machines = new Reading(
      async (admin) => examineMembers(admin, (await this.nodes.get(admin)).value, { deadlineMs: graceMs }),
      { freshMs: slowdown * 5_000, restFactor: 0 },
    )
    const list = <T>(freshMs: number, read: (admin: Admin) => Promise<T>) =>
      new NamedReading(read, { freshMs, inFlight })
    this.holdings = list(1_000, allHoldings)
    this.queues = list(1_000, queuedLocks)
    this.counters = list(3_000, async (admin) =>
      withReconciliations(await allCounters(admin), await allReconciliations(admin)),
    )
    this.gaps = list(5_000, async (admin) => allGaps(admin, await allCounters(admin, 'gaps')))
    this.numbers = list(2_000, (admin) => readNumbers(admin, this.isTenant))
    this.doubts = list(1_000, allDoubts)
  }

  /** Notes that a person has changed something through a page, so that every reading shows the change. */
  changed(): void {
    for (const one of this.#all()) one.changed()
  }

  get rows(): number {
    return rowsOf(this.#all())
  }

  #all() {
    return [...Object.values(this), ...this.facts.values()].filter(
      (one) => one instanceof Reading || one instanceof NamedReading || one instanceof ReadingFamily,
    )
  }

  async #today(admin: Admin) {
    const { value } = await this.key.get(admin)
    const fromMs = startOfDay(Date.now(), value.utcOffsetMinutes)
    const [products, hours] = await Promise.all([
      allUsage(admin, fromMs, fromMs + dayMs, 'product'),
      usageOfPart(admin, { fromMs, toMs: fromMs + dayMs, by: 'hour', part: 'counted' }),
    ])
    return { fromMs, products, hours: hours.rows, keepsNothing: hours.keepsNothing }
  }
}

/** What the pages need of the key. */
export interface KeyFacts extends KeyNames {
  /** The time zone of the contract, in which its days are counted. */
  readonly utcOffsetMinutes: number
}

async function readKey(admin: Admin): Promise<KeyFacts> {
  const { body } = await admin.request({ op: 'key.show' })
  const key: Partial<LicenseKey> =
    body === '' ? { utcOffsetMinutes: -new Date().getTimezoneOffset() } : JSON.parse(body)
  const { utcOffsetMinutes = 0, features = [], modules = [] } = key
  return {
    utcOffsetMinutes,
    features: new Map(features.map(({ id, name }) => [id, name])),
    modules: new Map(modules.map(({ id, name }) => [id, name])),
  }
}

function startOfDay(atMs: number, utcOffsetMinutes: number): number {
  const offsetMs = utcOffsetMinutes * 60_000
  return Math.floor((atMs + offsetMs) / dayMs) * dayMs - offsetMs
}

const allGrants = async (admin: Admin) => (await collect(admin, { op: 'license.grants' }, 'grants')).rows
const allSessions = async (admin: Admin) => (await collect(admin, { op: 'session.list' }, 'sessions')).rows
const allDenials = async (admin: Admin) => (await collect(admin, { op: 'license.denials' }, 'denials')).rows
/** Reads the latest 1,000 lines of the history. The cluster keeps more only while they wait to be exported. */
const allHistory = async (admin: Admin) => (await admin.request({ op: 'history.list', limit: 1_000 })).lines

async function denialsSince(admin: Admin, fromMs: number) {
  const all: Denial[] = []
  for await (const { denials } of pagesOf(admin, { op: 'license.denials' }, recentPageSize)) {
    const recent = denials.filter(({ atMs }) => atMs >= fromMs)
    all.push(...recent)
    if (recent.length < denials.length) break
  }
  return all
}

async function allNamed(admin: Admin) {
  const { rows } = await collect(admin, { op: 'license.named' }, 'named')
  return rows.map((one) => ({ ...one, id: rowId(one.product, one.installation, one.user) }))
}

/** Reads the license use that counts against the contract. */
export async function allUsage(
  admin: Admin,
  fromMs: number,
  toMs: number,
  by: UsageBy,
): Promise<readonly Usage[]> {
  return (await usageOfPart(admin, { fromMs, toMs, by, part: 'counted' })).rows
}

export interface PartUsage {
  readonly rows: readonly Usage[]
  /** True if the policy says to keep neither use nor refusals. */
  readonly keepsNothing: boolean
  /** Returns true if a grant or a pool belongs to this part of the use: the counted one, or homologation. */
  readonly covers: (one: Pick<Product, 'installation'>) => boolean
}

/** Reads the use of one part. In its rows, `denied` counts people, not attempts. */
async function usageOfPart(
  admin: Admin,
  query: { fromMs: number; toMs: number; by: UsageBy; part: UsagePart },
): Promise<PartUsage> {
  const {
    rows,
    last: { installations, usageDays },
  } = await collect(admin, { op: 'license.usage', ...query }, 'rows')
  return {
    rows: rows.map((row) => ({ ...row, denied: row.refusedUsers ?? row.denied })),
    keepsNothing: usageDays === 0,
    covers: ({ installation }) => installations!.includes(installation),
  }
}
