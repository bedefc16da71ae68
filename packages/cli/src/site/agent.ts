import {
  type Admin,
  type Cause,
  RefusedError,
  type RequestOf,
  type ResultOf,
  type Session,
} from '@tranca/client'
import { limits as wireLimits } from '@tranca/protocol'
import { divideDemand } from './demand.ts'
import { type SiteCluster, type TakenNumbers, takeNumbers } from './numbers.ts'
import { type Issued, type SiteTerms, StoredTerms } from './terms.ts'

const HOUR_MS = 3_600_000
/**
 * A leased license unit is renewed when less than this fraction of its lease time is left, which is after a third of
 * the lease.
 */
const RENEW_BELOW = 2 / 3
/**
 * The refusals which mean that the center has no unit to lend at the moment.
 * Any other refusal is reported as an error, after the units of the other products have been fetched.
 */
const SHORTAGE_CODES: readonly string[] = [
  'exhausted',
  'overMax',
  'reservedForOthers',
  'notDelegated',
  'borrowExceeded',
] satisfies readonly Cause[]

export interface SiteAgentOptions {
  /** The connection to the site's own cluster. */
  readonly site: Pick<Admin, 'request'>
  /**
   * Opens a new session in the site's own cluster. No session is reused, because an earlier one may have ended, for
   * example after a power failure.
   */
  readonly local: () => Promise<Session>
  /** Opens a session in the site's own cluster, in the given namespace. */
  readonly inNamespace: SiteCluster['inNamespace']
  /** Opens a session at the center, the cluster that lends license units to this site. */
  readonly center: () => Promise<Session>
  readonly leaseMs: number
  /** Returns the time of a monotonic clock, in milliseconds. */
  readonly nowMs: () => number
}

export interface Looked {
  /** The number of license units that the center lent to the site, or renewed, in this round. */
  readonly lent: number
  /** The number of license units that the site returned to the center in this round. */
  readonly returned: number
  /** The products for which the center had no more license units to lend in this round. */
  readonly short: readonly number[]
  readonly numbers: TakenNumbers
}

type Lent = ResultOf<'site.units'>
type Pool = ResultOf<'license.list'>['products'][number]
type Reported = ResultOf<'site.report'>
type Share = Reported['shares'][number]
type Unit = RequestOf<'site.giveBack'>['units'][number]

/** The duration and end time of the leases that the site requests from the center in one round. */
interface Lease {
  /**
   * The monotonic time just before the site contacted the center. The site counts the lease from this time, so the
   * lease ends at the site before it ends at the center.
   */
  readonly askedMs: number
  readonly durationMs: number
  readonly until: Date
}

interface Fetched {
  readonly units: readonly Unit[]
  readonly short: readonly number[]
  /** The first refusal from the center that is not a mere shortage of license units, or undefined if there was none. */
  readonly mistake: RefusedError | undefined
}

/**
 * The license state of the site's own cluster: the units that it has leased from the center, its unmet demand, and the
 * usage of its pools.
 */
interface SiteState {
  readonly lent: Lent
  readonly pools: readonly Pool[]
}

/**
 * Supplies a site (a cluster at a remote place) with license units from the center (the cluster that has the contract).
 * It leases units before the site's users need them, and returns units that were not needed for an hour. The center
 * decides how many units the site may have, and which ranges of document numbers belong to the site. If the link to the
 * center is down, the site keeps using its units until their lease ends.
 */
export class SiteAgent {
  readonly #options: SiteAgentOptions
  readonly #needs = new Map<number, readonly { readonly atMs: number; readonly units: number }[]>()

  constructor(options: SiteAgentOptions) {
    this.#options = options
  }

  async look(): Promise<Looked> {
    const own = await this.#readSiteState()
    const center = await this.#options.center()
    try {
      const { shares, numbers, sequences = [] } = await this.#report(center, own)
      const lease = await this.#leaseAt(center)
      const { plans, fetched } = await this.#supply(center, shares, own, lease)
      // The site's units that the center no longer records as lent to this site, and that were not leased again just
      // now. They must be given up, because they may be in use elsewhere.
      const lost = plans.flatMap((plan) => plan.unknown).filter((one) => !has(fetched.units, one))
      const returned = await this.#giveBack(center, [...plans.flatMap(({ surplus }) => surplus), ...lost])
      const taken = await takeNumbers(this.#options, numbers)
      const products = plans.map(({ wanted }) => wanted).filter(({ units }) => units > 0)
      await this.#compare(center, numbers, { leaseMs: Math.floor(lease.durationMs), products, sequences })
      const { units, short, mistake } = fetched
      if (mistake !== undefined) throw mistake
      return { lent: units.length, returned, short, numbers: taken }
    } catch (error) {
      // If the center has removed this site, clear the site's stored products and conflicts, so that no lease renewal
      // is expected any more.
      if (error instanceof RefusedError && error.code === 'unknownSite')
        await (await this.#storedTerms()).change({ products: [], conflicts: [] })
      throw error
    } finally {
      await center.close()
    }
  }

  /**
   * Sends the site's issued document numbers to the center, which compares them with its own. Stores the lease terms,
   * the number ranges and the conflicts in the site's cluster, which needs them when the center is unreachable.
   */
  async #compare(
    center: Session,
    numbers: Reported['numbers'],
    terms: Pick<SiteTerms, 'leaseMs' | 'products' | 'sequences'>,
  ): Promise<void> {
    const stored = await this.#storedTerms()
    const ranges = stored.rangesWith(numbers)
    await stored.change({ ...terms, ranges })
    if (ranges.length + terms.sequences.length === 0) return
    const { conflicts = [] } = await this.#report(center, await this.#readSiteState(), {
      ranges,
      counters: stored.counters,
    })
    await stored.change({ conflicts })
  }

  #storedTerms(): Promise<StoredTerms> {
    return StoredTerms.read(this.#options.site, this.#options.local)
  }

  async #readSiteState(): Promise<SiteState> {
    const { site } = this.#options
    const lent = await site.request({ op: 'site.units' })
    // Fail early if the cluster's license key names no site. Otherwise the center would lend units that this cluster
    // could not use.
    if (lent.site === '') throw new RefusedError('site.lend', 'noDelegation', {})
    const { products: pools } = await site.request({ op: 'license.list', installation: 'production' })
    return { lent, pools }
  }

  /**
   * Reports the site's used and returned license units to the center.
   * @returns the center's response, with the units and the number ranges that the site may have
   */
  async #report(center: Session, own: SiteState, issued?: Issued): Promise<Reported> {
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
    const [first = [], ...more] = inBatches(returned)
    try {
      let reported = await report(first)
      // Report the remaining batches of returned license units to the center. Keep `numbers`, the site's ranges of
      // document numbers, from the first response, because that response has the newly assigned ranges.
      for (const some of more) reported = { ...(await report(some)), numbers: reported.numbers }
      return reported
    } catch (error) {
      if (!(error instanceof RefusedError) || error.code !== 'siteOlder') throw error
      // The site's cluster was started from an old copy of its data, which still has units that the site has since
      // returned to the center. Give up all units, and report again.
      const [returns, calendarMs] = [Number(error.detail.returns), Number(error.detail.calendarMs)]
      await this.#giveUp({ op: 'site.giveBack', units: [], all: true, returns, calendarMs })
      return this.#report(center, await this.#readSiteState(), issued)
    }
  }

  async #leaseAt(center: Session): Promise<Lease> {
    const { leaseMs, nowMs } = this.#options
    const askedMs = nowMs()
    const { calendarMs, endMs } = await center.request({ op: 'license.validity' })
    // Shorten the lease if the center's license key ends earlier, because the center lends no unit beyond that time.
    const durationMs = endMs > calendarMs ? Math.min(leaseMs, endMs - calendarMs) : leaseMs
    return { askedMs, durationMs, until: new Date(calendarMs + durationMs) }
  }

  /**
   * Plans how many license units of each product the site needs, and leases them from the center. If the center runs
   * out of a product, plans again, because another product may serve the same users.
   */
  async #supply(center: Session, shares: readonly Share[], own: SiteState, lease: Lease) {
    const ceilings = new Map(shares.map(({ product, max }) => [product, max]))
    const roomOf = (product: number): number => {
      const { total = 0, used = 0 } = own.pools.find((each) => each.product === product) ?? {}
      return total - aliveOf(own.lent, product).length + (ceilings.get(product) ?? 0) - used
    }
    let fetched: Fetched = { units: [], short: [], mistake: undefined }
    // This loop ends: it repeats only after the center has run out of a product, which is then not requested again.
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

  #planFor(share: Share, { lent, pools }: SiteState, { durationMs }: Lease, refused: number) {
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
      // The leased units that the site no longer needs. The highest unit numbers are returned first, so that the site
      // keeps the units that are numbered from 1.
      surplus: alive.filter(({ unit }) => unit > count).sort((a, b) => b.unit - a.unit),
    }
  }

  /**
   * Returns how many license units of a product the site should lease, within the center's `min` and `max`. The goal is
   * that the leased units and the site's own add up to one more than were in use or requested at the busiest moment of
   * the last hour.
   */
  #countFor({ product, min, max }: Share, pool: Pool | undefined, alive: number, refused: number): number {
    const nowMs = this.#options.nowMs()
    const own = (pool?.total ?? 0) - alive
    const units = (pool?.used ?? 0) + (pool?.queued ?? 0) + refused + 1 - own
    // The recent samples of the site's demand for license units. The demand from before this process started is
    // unknown, so the first sample is the current number of leased units. The site then keeps those units for an hour.
    const before = this.#needs.get(product) ?? [{ atMs: nowMs, units: alive }]
    const recent = before.filter(({ atMs }) => nowMs - atMs < HOUR_MS)
    // Drop the older demand samples that are not larger than the new one, because they can never be the maximum again.
    // The first sample is then the maximum of the last hour.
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
      if (some.length > 0) await this.#installUnits(center, some, askedMs)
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
          if (SHORTAGE_CODES.includes(error.code)) short.add(product)
          else mistake ??= error
        }
        if (tokens.length === wireLimits.siteUnitsMax) await bring()
      }
    } finally {
      // Install the received units in the site's cluster even if the connection to the center has just broken, because
      // the center already counts them as lent.
      await bring()
    }
    return { units, short: [...short], mistake }
  }

  async #installUnits(center: Session, tokens: readonly string[], askedMs: number): Promise<void> {
    const ageMs = Math.ceil(this.#options.nowMs() - askedMs)
    try {
      await this.#options.site.request({ op: 'site.lend', tokens, ageMs })
    } catch (error) {
      // If the site's cluster refuses the leased units, no user can use them, so return them to the center.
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
    for (const some of inBatches(units.map(({ product, unit }) => ({ product, unit }))))
      count += (await this.#giveUp({ op: 'site.giveBack', units: some })).count
    // Report the returned units to the center at once, so that they are free there now and not only after the next
    // round.
    if (count > 0) await this.#report(center, await this.#readSiteState())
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

/**
 * Splits a list of license units into batches that each fit into one request. A site with several products may have
 * more units than one request allows.
 */
function inBatches<T>(all: readonly T[]): T[][] {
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

/**
 * Borrows one license unit from the center, and returns its signed token. If the center's license for the unit ends
 * before `until`, borrows the unit only until that earlier time.
 */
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
