import {
  type Admin,
  type Cause,
  RefusedError,
  type RequestOf,
  type ResultOf,
  type Session,
  wireLimits,
} from '../index.ts'
import { divideDemand } from './demand.ts'
import { type SiteCluster, type TakenNumbers, takeNumbers } from './numbers.ts'
import { type Issued, StoredTerms, type Terms } from './terms.ts'

const HOUR_MS = 3_600_000
/** A unit is renewed when a third of its time is over. */
const RENEW_BELOW = 2 / 3
/** The center has no unit to give now. Everything else is a mistake that people must hear of; other products go on. */
const SHORT: readonly string[] = [
  'exhausted',
  'overMax',
  'reservedForOthers',
  'notDelegated',
  'borrowExceeded',
] satisfies readonly Cause[]

export interface SiteAgentOptions {
  /** The cluster of the site. */
  readonly site: Pick<Admin, 'request'>
  /** Opens a session of the same cluster: one from before may have ended, as after a power cut. */
  readonly local: () => Promise<Session>
  /** Opens another one, in any namespace. */
  readonly inNamespace: SiteCluster['inNamespace']
  /** Opens a session at the center. */
  readonly center: () => Promise<Session>
  readonly leaseMs: number
  /** Monotonic. */
  readonly nowMs: () => number
}

export interface Looked {
  /** Units that were lent or renewed in this look. */
  readonly lent: number
  /** Units that went back to the center. */
  readonly returned: number
  /** Products of which the center has no more units now. */
  readonly short: readonly number[]
  readonly numbers: TakenNumbers
}

type Lent = ResultOf<'site.units'>
type Pool = ResultOf<'license.list'>['products'][number]
type Reported = ResultOf<'site.report'>
type Share = Reported['shares'][number]
type Unit = RequestOf<'site.giveBack'>['units'][number]

/** How the center lends now. */
interface Lease {
  /** The time of units counts from here, so it ends at the site before it ends at the center. */
  readonly askedMs: number
  readonly durationMs: number
  readonly until: Date
}

interface Fetched {
  readonly units: readonly Unit[]
  readonly short: readonly number[]
  /** Why the center refused a product that it should lend. */
  readonly mistake: RefusedError | undefined
}

/** What the cluster of the site has and needs. */
interface Own {
  readonly lent: Lent
  readonly pools: readonly Pool[]
}

/**
 * Fetches units for a site before its users need them, and gives back what nobody has used for an hour. The center says how many
 * the site may have, and which numbers of documents are its own. If the link to the center is down, the site goes on with what it has until its time is over.
 */
export class SiteAgent {
  readonly #options: SiteAgentOptions
  readonly #needs = new Map<number, readonly { readonly atMs: number; readonly units: number }[]>()

  constructor(options: SiteAgentOptions) {
    this.#options = options
  }

  async look(): Promise<Looked> {
    const own = await this.#own()
    const center = await this.#options.center()
    try {
      const { shares, numbers, sequences = [] } = await this.#report(center, own)
      const lease = await this.#leaseAt(center)
      const { plans, fetched } = await this.#supply(center, shares, own, lease)
      // What the center does not count for this site any more may be in use elsewhere.
      const lost = plans.flatMap((plan) => plan.unknown).filter((one) => !has(fetched.units, one))
      const returned = await this.#giveBack(center, [...plans.flatMap(({ surplus }) => surplus), ...lost])
      const taken = await takeNumbers(this.#options, numbers)
      const products = plans.map(({ wanted }) => wanted).filter(({ units }) => units > 0)
      await this.#compare(center, numbers, { leaseMs: Math.floor(lease.durationMs), products, sequences })
      const { units, short, mistake } = fetched
      if (mistake !== undefined) throw mistake
      return { lent: units.length, returned, short, numbers: taken }
    } catch (error) {
      // The center has removed this site, so no renewal is expected any more.
      if (error instanceof RefusedError && error.code === 'unknownSite')
        await (await this.#storedTerms())?.change({ products: [], conflicts: [] })
      throw error
    } finally {
      await center.close()
    }
  }

  /** Lets the center compare the numbers of both places, and stores what the site must know without the center. */
  async #compare(
    center: Session,
    numbers: Reported['numbers'],
    terms: Pick<Terms, 'leaseMs' | 'products' | 'sequences'>,
  ): Promise<void> {
    const stored = await this.#storedTerms()
    if (stored === undefined) return
    const ranges = stored.rangesWith(numbers)
    await stored.change({ ...terms, ranges })
    if (ranges.length + terms.sequences.length === 0) return
    const { conflicts = [] } = await this.#report(center, await this.#own(), {
      ranges,
      counters: stored.counters,
    })
    await stored.change({ conflicts })
  }

  #storedTerms(): Promise<StoredTerms | undefined> {
    return StoredTerms.read(this.#options.site, this.#options.local)
  }

  async #own(): Promise<Own> {
    const { site } = this.#options
    const lent = await site.request({ op: 'site.units' })
    // Before the center lends units that nobody could use.
    if (lent.site === '') throw new RefusedError('site.lend', 'noDelegation', {})
    const { products: pools } = await site.request({ op: 'license.list', installation: 'production' })
    return { lent, pools }
  }

  /** @returns what the site may have */
  async #report(center: Session, own: Own, issued?: Issued): Promise<Reported> {
    const { leaseMs } = this.#options
    const { site, cluster, returns, units } = own.lent
    const used = own.pools.flatMap(({ product, total, used }) => {
      const alive = aliveOf(own.lent, product).length
      return alive === 0 ? [] : [{ product, units: Math.max(0, Math.min(alive, used - (total - alive))) }]
    })
    const returned = units
      .filter((unit) => unit.returned)
      .map(({ product, unit, issuedMs }) => ({ product, unit, issuedMs }))
    const report = (some: typeof returned) =>
      center.request({
        op: 'site.report',
        site,
        cluster,
        returns,
        used,
        returned: some,
        leaseMs,
        ...(issued && { issued }),
      })
    const [first = [], ...more] = inSteps(returned)
    try {
      let reported = await report(first)
      // New numbers are in the first answer.
      for (const some of more) reported = { ...(await report(some)), numbers: reported.numbers }
      return reported
    } catch (error) {
      if (!(error instanceof RefusedError) || error.code !== 'siteOlder') throw error
      // This cluster came back from an old copy, and had given some of its units back since then.
      const [returns, calendarMs] = [Number(error.detail.returns), Number(error.detail.calendarMs)]
      await this.#giveUp({ op: 'site.giveBack', units: [], all: true, returns, calendarMs })
      return this.#report(center, await this.#own(), issued)
    }
  }

  async #leaseAt(center: Session): Promise<Lease> {
    const { leaseMs, nowMs } = this.#options
    const askedMs = nowMs()
    const { calendarMs, endMs } = await center.request({ op: 'license.validity' })
    // The center lends nothing beyond the end of its license.
    const durationMs = endMs > calendarMs ? Math.min(leaseMs, endMs - calendarMs) : leaseMs
    return { askedMs, durationMs, until: new Date(calendarMs + durationMs) }
  }

  /** Plans and fetches. If the center runs out of a product, it plans again, because another product may serve the same users. */
  async #supply(center: Session, shares: readonly Share[], own: Own, lease: Lease) {
    const ceilings = new Map(shares.map(({ product, max }) => [product, max]))
    const roomOf = (product: number): number => {
      const { total = 0, used = 0 } = own.pools.find((each) => each.product === product) ?? {}
      return total - aliveOf(own.lent, product).length + (ceilings.get(product) ?? 0) - used
    }
    let fetched: Fetched = { units: [], short: [], mistake: undefined }
    // Each further round has one product less to ask for.
    for (;;) {
      const demand = divideDemand(own.lent, roomOf)
      const plans = shares.map((share) => this.#planFor(share, own, lease, demand.get(share.product) ?? 0))
      const due = plans
        .flatMap((plan) => plan.due)
        .filter((one) => !fetched.short.includes(one.product) && !has(fetched.units, one))
      const { units, short, mistake } = await this.#fetch(center, own.lent, due, lease)
      fetched = { units: [...fetched.units, ...units], short: [...fetched.short, ...short], mistake }
      if (short.length === 0) return { plans, fetched }
      for (const product of short) {
        const held = [
          ...aliveOf(own.lent, product),
          ...fetched.units.filter((one) => one.product === product),
        ]
        ceilings.set(product, new Set(held.map(({ unit }) => unit)).size)
      }
    }
  }

  #planFor(share: Share, { lent, pools }: Own, { durationMs }: Lease, refused: number) {
    const { product } = share
    const alive = aliveOf(lent, product)
    const pool = pools.find((each) => each.product === product)
    const count = this.#countFor(share, pool, alive.length, refused)
    const wanted = Array.from({ length: count }, (_, at) => ({ product, unit: at + 1 }))
    const left = new Map(alive.map(({ unit, leftMs }) => [unit, leftMs]))
    const isFresh = (unit: number) => (left.get(unit) ?? 0) >= durationMs * RENEW_BELOW
    return {
      wanted: { product, units: count },
      due: wanted.filter(({ unit }) => !isFresh(unit) || !share.units.includes(unit)),
      unknown: alive.filter(({ unit }) => !share.units.includes(unit)),
      // The highest numbers go first, so that those that stay are the first ones.
      surplus: alive.filter(({ unit }) => unit > count).sort((a, b) => b.unit - a.unit),
    }
  }

  /** One more than are in use or asked for, by the busiest moment of the last hour. */
  #countFor({ product, min, max }: Share, pool: Pool | undefined, alive: number, refused: number): number {
    const nowMs = this.#options.nowMs()
    const own = (pool?.total ?? 0) - alive
    const units = (pool?.used ?? 0) + (pool?.queued ?? 0) + refused + 1 - own
    // What was before this program began is not known: so the site keeps what it has for an hour.
    const before = this.#needs.get(product) ?? [{ atMs: nowMs, units: alive }]
    const recent = before.filter(({ atMs }) => nowMs - atMs < HOUR_MS)
    // What was needed less before can never be the largest again.
    const needs = [...recent.filter((each) => each.units > units), { atMs: nowMs, units }]
    this.#needs.set(product, needs)
    return Math.min(max, Math.max(min, needs[0]!.units))
  }

  async #fetch(
    center: Session,
    { site, cluster }: Lent,
    due: readonly Unit[],
    { askedMs, until }: Lease,
  ): Promise<Fetched> {
    const units: Unit[] = []
    const tokens: string[] = []
    const refused = new Set<number>()
    const short = new Set<number>()
    let mistake: RefusedError | undefined
    const bring = async () => {
      const some = tokens.splice(0)
      if (some.length > 0) await this.#lend(center, some, askedMs)
    }
    try {
      for (const { product, unit } of due) {
        if (refused.has(product)) continue
        const user = `site:${site}/${cluster}/${unit}`
        try {
          tokens.push(await borrowUnit(center, product, user, until))
          units.push({ product, unit })
        } catch (error) {
          if (!(error instanceof RefusedError)) throw error
          refused.add(product)
          if (SHORT.includes(error.code)) short.add(product)
          else mistake ??= error
        }
        if (tokens.length === wireLimits.siteUnitsMax) await bring()
      }
    } finally {
      // Also if the line to the center has just broken: the center counts what has arrived.
      await bring()
    }
    return { units, short: [...short], mistake }
  }

  async #lend(center: Session, tokens: readonly string[], askedMs: number): Promise<void> {
    const ageMs = Math.ceil(this.#options.nowMs() - askedMs)
    try {
      await this.#options.site.request({ op: 'site.lend', tokens, ageMs })
    } catch (error) {
      // Nobody can use them here, so they are free at the center.
      if (error instanceof RefusedError) await this.#returnUnused(center, tokens)
      throw error
    }
  }

  async #returnUnused(center: Session, tokens: readonly string[]): Promise<void> {
    const { site, cluster, returns } = await this.#options.site.request({ op: 'site.units' })
    const returned = tokens.map((token) => {
      const { product, user, issuedAt } = (JSON.parse(token) as Token).body
      return { product, unit: Number(user.split('/').at(-1)), issuedMs: Date.parse(issuedAt) }
    })
    await center.request({ op: 'site.report', site, cluster, returns, used: [], returned })
  }

  async #giveBack(center: Session, units: readonly Unit[]): Promise<number> {
    if (units.length === 0) return 0
    let count = 0
    for (const some of inSteps(units.map(({ product, unit }) => ({ product, unit }))))
      count += (await this.#giveUp({ op: 'site.giveBack', units: some })).count
    // So that they are free at the center now, and not only after the next look.
    if (count > 0) await this.#report(center, await this.#own())
    return count
  }

  async #giveUp(request: RequestOf<'site.giveBack'>): Promise<ResultOf<'site.giveBack'>> {
    const local = await this.#options.local()
    try {
      return await local.request(request)
    } finally {
      await local.close()
    }
  }
}

/** A request takes so many units; a site with several products may have more. */
function inSteps<T>(all: readonly T[]): T[][] {
  const size = wireLimits.siteUnitsMax
  return Array.from({ length: Math.ceil(all.length / size) }, (_, at) =>
    all.slice(at * size, (at + 1) * size),
  )
}

interface Token {
  readonly body: { readonly product: number; readonly user: string; readonly issuedAt: string }
}

function aliveOf({ units }: Lent, product: number): Lent['units'] {
  return units.filter((each) => each.product === product && each.leftMs > 0)
}

function has(units: readonly Unit[], { product, unit }: Unit): boolean {
  return units.some((each) => each.product === product && each.unit === unit)
}

/** If the center has this unit only until an earlier day, the site gets it until then. */
async function borrowUnit(center: Session, product: number, user: string, until: Date): Promise<string> {
  const owner = center.owner('site')
  try {
    return (await owner.borrow(product, { user, until })).token
  } catch (error) {
    if (!(error instanceof RefusedError)) throw error
    const expectation = error.detail.expectation as { code: string; values: { max: number } } | undefined
    if (expectation?.code !== 'beforeLicenseEnd') throw error
    return (await owner.borrow(product, { user, until: new Date(expectation.values.max) })).token
  }
}
