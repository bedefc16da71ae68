import type { Installation } from '../contract.ts'
import type { Line, Waiter } from '../graph.ts'
import { HashTable } from '../hash-table.ts'
import type { Row, RowKey } from '../rows.ts'
import { Timers } from '../timers.ts'
import type { Asked } from './asked.ts'
import type { CoolDown } from './cool-down.ts'
import type { PeakMeter } from './peak-meter.ts'
import type { Place } from './place.ts'
import { isDistributed, type ProductSpec, unitsOf } from './product-spec.ts'
import type { PoolRow } from './row-shapes.ts'
import type { PoolRules } from './rules.ts'
import type { Seat } from './seat.ts'
import type { Account } from './usage.ts'

// A Pool is a product in one installation type. A Seat is what counts in it: some units of one consumer.
// A Grant is what an owner holds: it asks only, has a seat, or shares one.

export const INSTALLATIONS: readonly Installation[] = ['production', 'homologation', 'development']

/** A loan, as a pool sees it. */
export interface Loan extends Row {
  seat: Seat
}

/** One who waits, as queues see it. */
export interface LicenseCaller extends Waiter {
  readonly asked: Asked
  /** It can only get its units from another product of its list. */
  isTooLargeFor(pool: Pool): boolean
}

/** The queue of a pool. Another file makes it. */
export interface PoolQueue {
  readonly size: number
  add(place: Place): void
  remove(place: Place): void
  nominate(pool: Pool): LicenseCaller | undefined
  isBehind(pool: Pool, priority: number, self: Waiter | undefined): boolean
  placeOf(priority: number, self: Waiter | undefined): number
  sameConsumer(key: string): readonly Place[]
  forgetHolds(key: string): void
  forgetHold(place: Place): void
  places(): Iterable<Place>
}

/** What a company has said about a metric. */
export interface Reported {
  readonly value: number
  readonly atMs: number
  /** For people. */
  readonly by: string
  readonly namespace?: string | undefined
  /** The latest report of another namespace, if its value differs. */
  readonly other?: (Pick<Reported, 'value' | 'atMs' | 'by'> & { readonly namespace: string }) | undefined
}

/**
 * A product in one installation type. Row `p/<product>/<installation>`.
 * Invariant: `used + resting <= inForce`, unless a new key took units away that were in use; then nothing
 * is granted until it fits again.
 */
export class Pool implements Row, Line {
  readonly product: number
  readonly installation: Installation
  readonly id: string
  /** The product's id as events show it. */
  readonly label: string
  readonly queue: PoolQueue
  readonly peaks: PeakMeter
  spec: ProductSpec
  /** The key in force has the product. */
  listed = true
  /** This installation type may use it. */
  distributed = true
  /** Units that another cluster has lent; part of `total`. */
  delegated = 0
  total = 0
  overdraft = 0
  /** total + overdraft, or Infinity where nothing is counted. */
  inForce = 0
  /** onDemand: the largest metric. */
  metricMax = 0
  /** Most units that may be in use: more than `inForce` only while a reduced pool shrinks. */
  ceiling = 0
  /** Units held, lingering, assigned or borrowed. */
  used = 0
  resting = 0
  lingering = 0
  borrowed = 0
  assigned = 0
  lastUnit = 0
  /** onDemand: active items of all companies. */
  metric = 0
  /** By company; '' = all together. Empty until somebody reports at the level that knows companies. */
  readonly metrics = new Map<string, Reported>()
  inUseCount = 0
  waivedCount = 0
  queryCount = 0
  readonly seats = new HashTable<Seat>()
  /** By user, oldest first. Empty below the level of shared loans. */
  readonly loans = new Map<string, readonly Loan[]>()
  firstSeat: Seat | undefined = undefined
  lastSeat: Seat | undefined = undefined
  firstResting: Seat | undefined = undefined
  lastResting: Seat | undefined = undefined
  rules: PoolRules | undefined = undefined
  /** Units by host, if the product has a limit per host. */
  readonly hosts = new Map<string, number>()
  readonly coolDowns = new Map<string, CoolDown>()
  /** Time-outs that free units; for `earliestFreeMs`. */
  readonly dues = new Timers()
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

  /** Whether units are limited: not by a metric, nor a yes or no. */
  get isCounted(): boolean {
    return this.spec.nature !== 'onDemand' && this.spec.nature !== 'enabling'
  }

  /** What stands against the contract: units in use, or the active items of an on-demand product. */
  get consumption(): number {
    return this.spec.nature === 'onDemand' ? this.metric : this.used
  }

  /** A contracted metric is over its limit. */
  get isOverMetric(): boolean {
    return this.spec.nature === 'onDemand' && this.listed && this.distributed && this.metric > this.metricMax
  }

  /** Somebody has something of it, or must not have it yet. */
  get isNeeded(): boolean {
    return this.firstSeat !== undefined || this.connections > 0 || this.coolDowns.size > 0
  }

  /** A lease, several units and cores make sense only where units are. */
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

  /** Who waits here and may go on now. */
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
      ...(reporters.length > 0 && { reporters }),
    }
  }
}

export function poolId(product: number, installation: Installation): string {
  return `${product}/${installation}`
}
