import type { DenialView, Installation } from '../contract.ts'
import type { LicenseRequest } from './asked.ts'
import { requestOfDenial } from './blocked.ts'
import { Catalog } from './catalog.ts'
import type { CheckoutWaiter } from './checkout.ts'
import { resolveRequest } from './consumer.ts'
import { judge, roomFor, unitsOfConsumer } from './judge.ts'
import { isTooSmall } from './lack.ts'
import type { Licenses } from './licenses.ts'
import { ownSeat } from './own-seat.ts'
import { PoolQueueEntry } from './place.ts'
import { type LicenseWaiter, type Pool, poolId } from './pool.ts'
import { specOf } from './product-spec.ts'
import { PoolRules, type Subject } from './rules.ts'
import { Seat } from './seat.ts'

/** The requests that would take additional license units, each list in the order in which it is served. */
export interface Demand {
  readonly waiting: readonly CheckoutWaiter[]
  readonly refused: readonly DenialView[]
}

/** Additional license units, by the id of their pool. */
export type Purchase = Map<
  string,
  {
    readonly product: number
    readonly name: string
    readonly installation: Installation
    readonly units: number
  }
>

/** Returns true if more units of this pool would help a request that no pool grants now. */
export function isShort(pool: Pool, asked: LicenseRequest): boolean {
  // A pool with the verdict `free` or `reused` has refused because a waiting request is ahead.
  return ['exhausted', 'reservedForOthers', 'free', 'reused'].includes(judge(pool, asked))
}

/** Returns true if a trial's pool of a product that the key lacks would serve the request, given enough units. */
function wouldServe(pool: Pool, asked: LicenseRequest): boolean {
  pool.listed = true
  const isHelpful = judge(pool, asked) === 'shared' || isShort(pool, asked)
  pool.listed = false
  return isHelpful
}

/**
 * Replays waiting and refused check-outs on copies of their pools, which have the units of a purchase in addition. The
 * decisions are those of a real check-out, and the ledger does not change. Use each trial only once.
 */
export class PurchaseTrial {
  readonly #licenses: Licenses
  readonly #purchase: Purchase
  readonly #catalog = new Catalog()
  readonly #places = new Map<LicenseWaiter, readonly PoolQueueEntry[]>()
  readonly #waiting: readonly LicenseRequest[]
  readonly #refused: readonly LicenseRequest[]

  constructor(licenses: Licenses, { waiting, refused }: Demand, purchase: Purchase) {
    this.#licenses = licenses
    this.#purchase = purchase
    const catalog = this.#catalog
    const wanted = [
      ...waiting.map(({ asked, operation }) => ({
        feature: asked.feature,
        product: operation.product,
        installation: asked.session.installation,
      })),
      ...refused,
    ]
    for (const { feature, product, installation } of wanted) {
      const products = licenses.catalog.productsOf(feature, feature === '' ? product : 0) ?? []
      for (const each of products) this.#copyPool(each, installation)
    }
    catalog.read(licenses.validity.key!)
    this.#waiting = waiting
      .map(({ asked, operation }) => resolveRequest(licenses, asked.session, operation, false, catalog))
      .filter((asked) => asked.ok)
    this.#refused = refused.flatMap((denial) => requestOfDenial(licenses, denial, catalog) ?? [])
    for (const asked of [...this.#waiting, ...this.#refused]) this.#copyUseOf(asked)
  }

  /** Serves all requests, and adds the units that they lack to the purchase. Returns true if it has added any. */
  buyWhatIsLacking(): boolean {
    let hasAdded = false
    for (const asked of [...this.#waiting, ...this.#refused]) {
      const pool = this.#serve(asked) ? undefined : this.#poolToEnlarge(asked)
      if (pool === undefined) continue
      const units = Math.max(1, asked.unitsOf(pool) - unitsOfConsumer(pool, asked) - roomFor(pool, asked))
      const { id, product, installation, spec } = pool
      this.#purchase.set(id, { product, name: spec.name, installation, units: this.#bought(id) + units })
      pool.inForce += units
      pool.listed = true
      hasAdded = true
      this.#serve(asked)
    }
    return hasAdded
  }

  /** Returns true if no refused user lacks a unit after the purchase. A waiting request may still lack one. */
  letsAllIn(): boolean {
    for (const asked of this.#waiting) {
      if (this.#serve(asked)) continue
      const isTooLargeFor = (pool: Pool) => isTooSmall(this.#licenses, pool, asked)
      const waiter = { asked, priority: asked.priority, isTooLargeFor } as LicenseWaiter
      const places = asked.pools.map((pool) => new PoolQueueEntry(waiter, pool))
      for (const place of places) place.pool.queue.add(place)
      this.#places.set(waiter, places)
    }
    const queued = new Set([...this.#places.keys()].flatMap(({ asked }) => asked.pools))
    return this.#refused.every((asked) => {
      // A user who fills a reservation can make room for a request that waits.
      while ([...queued].some((pool) => this.#serveNextOf(pool)));
      return this.#serve(asked) || this.#poolToEnlarge(asked) === undefined
    })
  }

  #serveNextOf(pool: Pool): boolean {
    const waiter = pool.queue.nominate(pool)
    if (waiter === undefined || !this.#serve(waiter.asked, waiter)) return false
    for (const place of this.#places.get(waiter)!) place.pool.queue.remove(place)
    return true
  }

  #serve(asked: LicenseRequest, self?: LicenseWaiter): boolean {
    if (!this.#licenses.decide(asked, self)) return false
    if (asked.verdict === 'shared') return true
    const pool = asked.chosen!
    const own = ownSeat(pool, asked)
    const { subject } = own ?? asked
    const [key, units] = [asked.keyIn(pool), asked.unitsOf(pool)]
    pool.addSeat(
      new Seat(pool, { id: 0, key, subject, units, unit: 0, takenMs: 0, sinceMs: 0, accruedMs: 0 }),
    )
    const added = units - (own?.units ?? 0)
    pool.used += added
    pool.rules?.count(subject, added)
    pool.hosts.set(subject.host, (pool.hosts.get(subject.host) ?? 0) + added)
    if (key !== undefined) pool.queue.forgetHolds(key)
    return true
  }

  /**
   * Chooses the product to buy for a request that was not served. A product that the key lacks is bought only if the key
   * has none for this request. A named-user product is the last choice, because its unit stays with one person.
   */
  #poolToEnlarge(asked: LicenseRequest): Pool | undefined {
    const inKey = asked.pools.filter(({ listed }) => listed)
    const short =
      inKey.length > 0
        ? inKey.filter((pool) => isShort(pool, asked))
        : asked.pools.filter((pool) => wouldServe(pool, asked))
    return short.find(({ spec }) => spec.nature !== 'named') ?? short[0]
  }

  #bought(id: string): number {
    return this.#purchase.get(id)?.units ?? 0
  }

  /** A product that the key lacks gets a pool without units. If no key ever had it, it is assumed to be concurrent. */
  #copyPool(product: number, installation: Installation): void {
    const licenses = this.#licenses
    const id = poolId(product, installation)
    const real = licenses.catalog.pools.get(id)
    if (this.#catalog.pools.has(id) || (real?.listed === false && !real.isCounted)) return
    const spec = real?.spec ?? specOf({ id: product, name: '', nature: 'concurrent', quantity: 0 })
    const pool = this.#catalog.openPool(spec, installation)
    pool.listed = real?.listed === true || this.#bought(id) > 0
    pool.distributed = real?.listed !== true || real.distributed
    pool.inForce = (real?.inForce ?? 0) + this.#bought(id)
    pool.used = real?.used ?? 0
    pool.metric = real?.metric ?? 0
    pool.metricMax = real?.metricMax ?? 0
    for (const [key, coolDown] of real?.coolDowns ?? []) pool.coolDowns.set(key, coolDown)
    const written = licenses.book.of(product)
    if (written.length === 0) return
    const rules = new PoolRules(written, (subject: Subject) => licenses.subjectOf(subject))
    pool.rules = rules
    if (real?.rules !== undefined) {
      for (const [at, { used }] of real.rules.bounds.entries()) rules.bounds[at]!.used = used
      rules.unfilled = real.rules.unfilled
      return
    }
    // The pool of a dropped product has no rules, so its units in use are counted against them here.
    for (let seat = real?.firstSeat; seat !== undefined; seat = seat.next) {
      if (seat.state !== 'resting') rules.count(seat.subject, seat.units)
    }
  }

  /** Copies the units that the request's consumer and host already use. Other holders matter only as sums. */
  #copyUseOf(asked: LicenseRequest): void {
    const { host } = asked.subject
    for (const pool of [...asked.pools, ...asked.groupPools]) {
      const real = this.#licenses.catalog.pools.get(pool.id)
      if (real === undefined) continue
      pool.hosts.set(host, real.hosts.get(host) ?? 0)
      const key = asked.keyIn(pool)
      const seat = key === undefined ? undefined : real.seats.get(key)
      if (seat !== undefined && seat.state !== 'resting') pool.seats.set(key!, seat)
    }
  }
}
