import { isCounted } from '@tranca/license-key/internal'
import type { Installation } from '../contract.ts'
import { HashTable } from '../hash-table.ts'
import type { Row, RowKey } from '../rows.ts'
import { Timers } from '../timers.ts'
import type { Waiter, WaitQueue } from '../waiter.ts'
import type { LicenseRequest } from './asked.ts'
import type { CoolDown } from './cool-down.ts'
import type { PeakMeter } from './peak-meter.ts'
import type { PoolQueueEntry } from './place.ts'
import { isDistributed, type ProductSpec, unitsOf } from './product-spec.ts'
import type { PoolRow } from './row-shapes.ts'
import type { PoolRules } from './rules.ts'
import type { Seat } from './seat.ts'
import type { Account } from './usage.ts'

// A `Pool` is a product in one installation type. A `Seat` is the units that one consumer uses in a pool. A `Grant` is
// one check-out that an owner holds: it has a seat, shares a seat, or is only a query and takes no unit.

export const INSTALLATIONS: readonly Installation[] = ['production', 'homologation', 'development']

/** The part of a loan (a unit borrowed for offline use) that a pool needs. */
export interface Loan extends Row {
  seat: Seat
}

/** The part of a waiting license check-out that the queues of pools need. */
export interface LicenseWaiter extends Waiter {
  readonly asked: LicenseRequest
  /**
   * Returns true if the request asks for more units than this pool has in total, so that only another product can serve
   * it.
   */
  isTooLargeFor(pool: Pool): boolean
}

/** The queue of the check-outs that wait for a pool. `WaitQueue` in `queue.ts` implements it. */
export interface PoolQueue {
  readonly size: number
  add(place: PoolQueueEntry): void
  remove(place: PoolQueueEntry): void
  nominate(pool: Pool): LicenseWaiter | undefined
  isBehind(pool: Pool, priority: number, self: Waiter | undefined): boolean
  placeOf(priority: number, self: Waiter | undefined): number
  sameConsumer(key: string): readonly PoolQueueEntry[]
  forgetHolds(key: string): void
  forgetHold(place: PoolQueueEntry): void
  places(): Iterable<PoolQueueEntry>
}

/** One company's report of a license metric, such as its number of employees. */
export interface Reported {
  readonly value: number
  readonly atMs: number
  /** The sender of the metric report, only for display: its authenticated identity, or else the client's name. */
  readonly by: string
  readonly namespace?: string | undefined
  /** The latest report for the same company from another namespace, if its value differs. */
  readonly other?: (Pick<Reported, 'value' | 'atMs' | 'by'> & { readonly namespace: string }) | undefined
}

/**
 * The license units of one product in one installation type (production, homologation or development). Stored as row
 * `p/<product>/<installation>`.
 * Invariant: `used + resting <= inForce`. The exception is a pool that was reduced below its use, for example by a new
 * license key; then no further unit is granted until the use fits.
 */
export class Pool implements Row, WaitQueue {
  readonly product: number
  readonly installation: Installation
  readonly id: string
  /** The product's id as a string, for events. */
  readonly label: string
  readonly queue: PoolQueue
  readonly peaks: PeakMeter
  spec: ProductSpec
  /** True if the current license key has this product. */
  listed = true
  /** True if the pool's installation type (such as development) is allowed to use the product. */
  distributed = true
  /** The number of units that the central cluster has lent to this cluster. They are included in `total`. */
  delegated = 0
  total = 0
  overdraft = 0
  /**
   * The number of license units that may be in use: `total + overdraft`, or 0 if the license key no longer has the
   * product. It is Infinity for a product that counts no units.
   */
  inForce = 0
  /** Only for an on-demand product: the largest allowed value of its metric, such as the number of employees. */
  metricMax = 0
  /**
   * The upper bound on the units in use. It exceeds `inForce` only after the pool was reduced below its use, and then
   * falls as units are returned.
   */
  ceiling = 0
  /**
   * The number of units that count as used. It includes units that are checked out, assigned to a named user, borrowed,
   * or still kept for their last consumer (lingering).
   */
  used = 0
  resting = 0
  lingering = 0
  borrowed = 0
  assigned = 0
  lastUnit = 0
  /**
   * Only for an on-demand product: the current value of its metric (such as the number of employees), summed over all
   * companies.
   */
  metric = 0
  /**
   * The latest metric report of each company. The key '' holds one combined value for all companies. A row that an
   * earlier release wrote may have a `metric` and no reports.
   */
  readonly metrics = new Map<string, Reported>()
  inUseCount = 0
  waivedCount = 0
  queryCount = 0
  readonly seats = new HashTable<Seat>()
  /** The offline loans of each user, oldest first. */
  readonly loans = new Map<string, readonly Loan[]>()
  firstSeat: Seat | undefined = undefined
  lastSeat: Seat | undefined = undefined
  firstResting: Seat | undefined = undefined
  lastResting: Seat | undefined = undefined
  rules: PoolRules | undefined = undefined
  /** The number of units in use on each host. It is filled only if the product has a limit per host. */
  readonly hosts = new Map<string, number>()
  readonly coolDowns = new Map<string, CoolDown>()
  /** The timers that may free license units of this pool. A refusal reports the earliest one as `earliestFreeMs`. */
  readonly dues = new Timers()
  /**
   * The ends of the pool's timed grants (seats, in the API), earliest first. The heap only sorts them, so that a refusal
   * can say when a unit may become free. The owner's lease is what ends a grant.
   */
  readonly timedEnds = new Timers()
  /**
   * The calendar time since which more units are in use than the license key allows. It may be outdated once the use
   * fits again.
   */
  lapsedMs: number | undefined = undefined
  readonly accounts = new HashTable<Account>()
  touched = false
  dirtyAt = -1
  stored = false
  gone = false

  constructor(spec: ProductSpec, installation: Installation, queue: PoolQueue, peaks: PeakMeter) {
    this.product = spec.id
    this.installation = installation
    this.id = poolId(spec.id, installation)
    this.label = String(spec.id)
    this.spec = spec
    this.queue = queue
    this.peaks = peaks
    this.setSpec(spec)
  }

  get connections(): number {
    return this.inUseCount + this.waivedCount + this.queryCount
  }

  /**
   * True if the product limits a number of units. False for an on-demand product, which limits a metric, and for an
   * enabling product, which is only on or off.
   */
  get isCounted(): boolean {
    return isCounted(this.spec.nature)
  }

  /**
   * The amount that is compared with the contract: the units in use, or the metric (such as the number of employees) of
   * an on-demand product.
   */
  get consumption(): number {
    return this.spec.nature === 'onDemand' ? this.metric : this.used
  }

  /**
   * True if this is an on-demand product of the current contract, and its metric (such as the number of employees) is
   * over the limit.
   */
  get isOverMetric(): boolean {
    return this.spec.nature === 'onDemand' && this.listed && this.distributed && this.metric > this.metricMax
  }

  /**
   * True while the pool has a seat (units of a consumer), a grant or a cool-down (a blocked consumer). Such a pool is
   * kept even if the license key no longer has the product.
   */
  get isNeeded(): boolean {
    return this.firstSeat !== undefined || this.connections > 0 || this.coolDowns.size > 0
  }

  /**
   * True if the product counts concurrent users or processor cores. Only such products support leases and requests for
   * more than one unit.
   */
  get hasUnits(): boolean {
    return this.spec.nature === 'concurrent' || this.spec.nature === 'processing'
  }

  setSpec(spec: ProductSpec): void {
    this.spec = spec
    this.total = unitsOf(spec, this.installation) + this.delegated
    this.distributed = isDistributed(spec, this.installation) || this.delegated > 0
  }

  get isEmpty(): boolean {
    return this.queue.size === 0
  }

  /** Returns the first check-out in this pool's queue that can be granted now, or undefined if there is none. */
  nominate(): Waiter | undefined {
    return this.queue.nominate(this)
  }

  addSeat(seat: Seat): void {
    const last = this.lastSeat
    seat.previous = last
    if (last === undefined) this.firstSeat = seat
    else last.next = seat
    this.lastSeat = seat
    if (seat.key !== undefined) this.seats.set(seat.key, seat)
  }

  removeSeat(seat: Seat): void {
    const { previous, next } = seat
    if (previous === undefined) this.firstSeat = next
    else previous.next = next
    if (next === undefined) this.lastSeat = previous
    else next.previous = previous
    seat.previous = undefined
    seat.next = undefined
    if (seat.key !== undefined && this.seats.get(seat.key) === seat) this.seats.delete(seat.key)
  }

  addResting(seat: Seat): void {
    const last = this.lastResting
    seat.previousResting = last
    if (last === undefined) this.firstResting = seat
    else last.nextResting = seat
    this.lastResting = seat
    this.resting += seat.units
  }

  removeResting(seat: Seat): void {
    const { previousResting: previous, nextResting: next } = seat
    if (previous === undefined) this.firstResting = next
    else previous.nextResting = next
    if (next === undefined) this.lastResting = previous
    else next.previousResting = previous
    seat.previousResting = undefined
    seat.nextResting = undefined
    this.resting -= seat.units
  }

  rowKey(): RowKey<'p'> {
    return `p/${this.id}`
  }

  rowValue(): PoolRow {
    const reporters = [...this.metrics].flatMap(([company, { namespace, other }]) =>
      namespace === undefined ? [] : [{ company, namespace, ...(other && { other }) }],
    )
    return {
      installation: this.installation,
      spec: this.spec,
      listed: this.listed,
      lastUnit: this.lastUnit,
      metric: this.metric,
      peaks: this.peaks.value(),
      ...(this.metrics.size > 0 && {
        metrics: [...this.metrics].map(
          ([company, { value, atMs, by }]) => [company, value, atMs, by] as const,
        ),
      }),
      ...(this.lapsedMs !== undefined && { lapsedMs: this.lapsedMs }),
      ...(reporters.length > 0 && { reporters }),
    }
  }
}

export function poolId(product: number, installation: Installation): string {
  return `${product}/${installation}`
}
