import type { ConsumerPart } from '@tranca/license-key'
import type { About, GrantStatus, Installation } from '../contract.ts'
import { Holding, type Line, type Owner, type Session, type Waiter } from '../graph.ts'
import { HashTable } from '../hash-table.ts'
import type { Found } from '../result.ts'
import type { Row, RowKey } from '../rows.ts'
import { Timers } from '../timers.ts'
import type { Deadline } from './deadline.ts'
import type { PeakMeter } from './peak-meter.ts'
import { isDistributed, type ProductSpec, unitsOf } from './product-spec.ts'
import type { CoolDownRow, GrantRow, PoolRow, SeatRow } from './row-shapes.ts'
import type { Bound, PoolRules, Subject } from './rules.ts'
import type { Account } from './usage.ts'
import type { Verdict } from './verdict.ts'

// A Pool is a product in one installation type. A Seat is what counts in it: some units of one consumer.
// A Grant is what an owner holds: it asks only, has a seat, or shares one.

export const INSTALLATIONS: readonly Installation[] = ['production', 'homologation', 'development']

/**
 * What a seat is doing. `held`: it has grants, or is assigned or borrowed. `lingering`: it stays with its
 * consumer for a while and counts. `resting`: in the reuse queue; it gives way to whoever needs its units.
 */
export type SeatState = SeatRow['state']

/** The counted units of one consumer. Row `t/<id>`. */
export class Seat implements Row {
  readonly id: number
  readonly pool: Pool
  /** undefined: each request by itself. */
  key: string | undefined
  subject: Subject
  units: number
  /** Running number of the (first) unit in the pool. */
  readonly unit: number
  /** Cluster time at which the unit was taken: its age for reuse. */
  readonly takenMs: number
  /** Wall clock. */
  sinceMs: number
  state: SeatState = 'held'
  /** Assigned to a named user. */
  assigned = false
  /** Who assigned it, for people; '': nobody, or it was before all members knew this. */
  assignedBy = ''
  /** Assigned by an administrator, and the user has never worked with it. */
  isUnused = false
  borrows = 0
  /** Units of a pool lease. */
  isLease = false
  grantCount = 0
  firstGrant: Grant | undefined = undefined
  lastGrant: Grant | undefined = undefined
  /** End of the rest or the lingering. */
  deadline: Deadline | undefined = undefined
  /** While it lingers longer because of a rule: what the application had asked for. */
  askedLingerMs: number | undefined = undefined
  /** Place in the reuse queue. */
  restOrder = 0
  previousResting: Seat | undefined = undefined
  nextResting: Seat | undefined = undefined
  previous: Seat | undefined = undefined
  next: Seat | undefined = undefined
  /** Cluster time up to which its use is in the usage log. */
  accruedMs: number
  account: Account | undefined = undefined
  /** The feature that took the units, for usage; '': none, or it was before all members knew this. */
  feature = ''
  featureAccount: Account | undefined = undefined
  dirtyAt = -1
  stored = false
  gone = false

  constructor(pool: Pool, fields: SeatFields) {
    this.pool = pool
    this.id = fields.id
    this.key = fields.key
    this.subject = fields.subject
    this.units = fields.units
    this.unit = fields.unit
    this.takenMs = fields.takenMs
    this.sinceMs = fields.sinceMs
    this.accruedMs = fields.accruedMs
  }

  /** Nobody needs it any more. */
  get isIdle(): boolean {
    return this.grantCount === 0 && !this.assigned && this.borrows === 0
  }

  addGrant(grant: Grant): void {
    const last = this.lastGrant
    grant.previousOfSeat = last
    if (last === undefined) this.firstGrant = grant
    else last.nextOfSeat = grant
    this.lastGrant = grant
    this.grantCount += 1
  }

  removeGrant(grant: Grant): void {
    const { previousOfSeat: previous, nextOfSeat: next } = grant
    if (previous === undefined) this.firstGrant = next
    else previous.nextOfSeat = next
    if (next === undefined) this.lastGrant = previous
    else next.previousOfSeat = previous
    grant.previousOfSeat = undefined
    grant.nextOfSeat = undefined
    this.grantCount -= 1
  }

  rowKey(): RowKey<'t'> {
    return `t/${this.id}`
  }

  rowValue(): SeatRow {
    const { subject } = this
    const row: SeatRow = {
      pool: this.pool.id,
      user: subject.user,
      group: subject.group,
      company: subject.company,
      host: subject.host,
      units: this.units,
      unit: this.unit,
      takenMs: this.takenMs,
      sinceMs: this.sinceMs,
      accruedMs: this.accruedMs,
      state: this.state,
      assigned: this.assigned,
      lease: this.isLease,
      deadlineMs: this.deadline === undefined ? -1 : this.deadline.deadlineMs,
      restOrder: this.restOrder,
    }
    return {
      ...row,
      ...(this.key !== undefined && { key: this.key }),
      ...(this.isUnused && { unused: true }),
      ...(this.assignedBy !== '' && { assignedBy: this.assignedBy }),
      ...(this.askedLingerMs !== undefined && { askedLingerMs: this.askedLingerMs }),
      ...(this.feature !== '' && { feature: this.feature }),
    }
  }
}

/** A loan, as a pool sees it. */
export interface Loan extends Row {
  seat: Seat
}

export type SeatFields = {
  readonly id: number
  readonly key: string | undefined
  readonly subject: Subject
  readonly units: number
  readonly unit: number
  readonly takenMs: number
  readonly sinceMs: number
  readonly accruedMs: number
}

/**
 * A grant: the part of a pool that an owner holds. It is the row `d/<order>`, and the order is the number of
 * the grant.
 */
export class Grant extends Holding implements Row {
  readonly pool: Pool
  /** undefined: asked only. */
  readonly seat: Seat | undefined
  subject: Subject
  readonly feature: string
  readonly status: GrantStatus
  /** Units asked for. */
  readonly units: number
  readonly token: number
  /** Wall clock, epoch ms. */
  readonly sinceMs: number
  readonly lingerMs: number
  /** As asked; 0 = none. A rule may make it shorter. */
  readonly idleMs: number
  readonly module: number | undefined
  readonly about: About | undefined
  idle: Deadline | undefined = undefined
  /** Wall clock of the last renewal. */
  renewedMs: number | undefined = undefined
  /** When its owner last worked. Only the owner's oldest grant has it. */
  worked: GrantRow['worked'] = undefined
  /** A lease's holders. */
  taken: Set<string> | undefined = undefined
  previousOfSeat: Grant | undefined = undefined
  nextOfSeat: Grant | undefined = undefined
  /** Neighbors among all grants. */
  previousGrant: Grant | undefined = undefined
  nextGrant: Grant | undefined = undefined
  dirtyAt = -1
  stored = false
  gone = false

  constructor(owner: Owner, order: number, pool: Pool, seat: Seat | undefined, fields: GrantFields) {
    super(owner, order)
    this.pool = pool
    this.seat = seat
    this.subject = fields.subject
    this.feature = fields.feature
    this.status = fields.status
    this.units = fields.units
    this.token = fields.token
    this.sinceMs = fields.sinceMs
    this.lingerMs = fields.lingerMs
    this.idleMs = fields.idleMs
    this.module = fields.module
    this.about = fields.about
  }

  get kind(): 'grant' {
    return 'grant'
  }

  override get isWaitedFor(): boolean {
    return this.seat !== undefined && !this.pool.isEmpty
  }

  get id(): number {
    return this.order
  }

  get ownerWorked(): GrantRow['worked'] {
    return (this.owner.oldestGrant as Grant | undefined)?.worked
  }

  /** Wall clock of the last activity; undefined: there was none since the check-out. */
  get activeMs(): number | undefined {
    const workedMs = this.ownerWorked?.wallMs ?? 0
    return workedMs > (this.renewedMs ?? this.sinceMs) ? workedMs : this.renewedMs
  }

  rowKey(): RowKey<'d'> {
    return `d/${this.order}`
  }

  rowValue(): GrantRow {
    const { subject, owner } = this
    const row: GrantRow = {
      session: owner.session.id,
      owner: owner.name,
      pool: this.pool.id,
      seat: this.seat === undefined ? 0 : this.seat.id,
      feature: this.feature,
      user: subject.user,
      group: subject.group,
      company: subject.company,
      host: subject.host,
      status: this.status,
      units: this.units,
      token: this.token,
      sinceMs: this.sinceMs,
      lingerMs: this.lingerMs,
      idleMs: this.idleMs,
      idleAtMs: this.idle === undefined ? -1 : this.idle.deadlineMs,
      ...(this.module !== undefined && { module: this.module }),
      ...(this.about !== undefined && { about: this.about }),
      ...(this.renewedMs !== undefined && { renewedMs: this.renewedMs }),
      ...(this.worked !== undefined && { worked: this.worked }),
    }
    return this.taken === undefined ? row : { ...row, taken: [...this.taken] }
  }
}

export type GrantFields = {
  readonly subject: Subject
  readonly feature: string
  readonly status: GrantStatus
  readonly units: number
  readonly token: number
  readonly sinceMs: number
  readonly lingerMs: number
  readonly idleMs: number
  readonly module?: number | undefined
  readonly about?: About | undefined
}

/** One who waits, as queues see it. */
export interface LicenseCaller extends Waiter {
  readonly asked: Asked
}

/** What holds a request back, while units are free. */
export interface Hold {
  readonly rules: PoolRules
  /** Its MAX; undefined: the units that are left are reserved for others, and it has no reservation. */
  readonly bound: Bound | undefined
  /** Units that it needs besides those of its consumer. */
  readonly need: number
}

/** A place in one pool's queue. */
export class Place {
  readonly caller: LicenseCaller
  readonly pool: Pool
  readonly key: string | undefined
  /** As found at the last look. The units of its consumer are as they were then. */
  hold: Hold | undefined = undefined
  previous: Place | undefined = undefined
  next: Place | undefined = undefined

  constructor(caller: LicenseCaller, pool: Pool) {
    this.caller = caller
    this.pool = pool
    this.key = caller.asked.keyIn(pool)
  }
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

/** A consumer that was put out and may not come back yet. Row `o/<pool>\0<key>`. */
export class CoolDown implements Row {
  readonly pool: Pool
  readonly key: string
  readonly order: number
  readonly deadlineMs: number
  deadline: Deadline | undefined = undefined
  dirtyAt = -1
  stored = false
  gone = false

  constructor(pool: Pool, key: string, order: number, deadlineMs: number) {
    this.pool = pool
    this.key = key
    this.order = order
    this.deadlineMs = deadlineMs
  }

  rowKey(): RowKey<'o'> {
    return `o/${this.pool.id}\0${this.key}`
  }

  rowValue(): CoolDownRow {
    return { order: this.order, deadlineMs: this.deadlineMs }
  }
}

/** What a company has said about a metric. */
export interface Reported {
  readonly value: number
  readonly atMs: number
  /** For people. */
  readonly by: string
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
    }
  }
}

export function poolId(product: number, installation: Installation): string {
  return `${product}/${installation}`
}

/** A check-out, as the pools see it. */
export class Asked implements Found {
  readonly ok = true
  readonly session: Session
  readonly owner: string
  readonly subject: Subject
  readonly units: number
  readonly priority: number
  readonly feature: string
  /** Of the session's installation type, in the order of the list; those that the customer has. */
  readonly pools: readonly Pool[]
  /** The group that the application says. */
  readonly callerGroup: string
  /** Every part of a consumer key must be there, and an on-demand product that is over its limit ends the list. */
  readonly isStrict: boolean
  /** Named units only for users who have one. */
  readonly isAssignedOnly: boolean
  readonly isGroupFromKey: boolean
  /** A unit that goes with its user, who is counted whatever the product counts by. */
  readonly isBorrow: boolean
  /** Of a loan: the seat of its user that it shares. */
  readonly seat: Seat | undefined
  /** Units that a host hands out by itself. */
  readonly isLease: boolean
  /** Pools in which a unit of the same user and business group may be. */
  readonly groupPools: readonly Pool[]
  readonly module: number | undefined
  readonly about: About | undefined
  /** What was decided about it last; undefined: no pool gives anything. */
  chosen: Pool | undefined = undefined
  verdict: Verdict = 'notInContract'
  #userGroup: string | undefined = undefined

  constructor(session: Session, owner: string, pools: readonly Pool[], fields: AskedFields) {
    this.session = session
    this.owner = owner
    this.pools = pools
    this.subject = fields.subject
    this.units = fields.units
    this.priority = fields.priority
    this.feature = fields.feature
    this.callerGroup = fields.callerGroup ?? fields.subject.group
    this.isStrict = fields.isStrict ?? false
    this.isAssignedOnly = fields.isAssignedOnly ?? false
    this.isGroupFromKey = fields.isGroupFromKey ?? false
    this.isBorrow = fields.isBorrow ?? false
    this.seat = fields.seat
    this.isLease = fields.isLease ?? false
    this.groupPools = fields.groupPools ?? NO_POOLS
    this.module = fields.module
    this.about = fields.about
  }

  /**
   * The part of the pool's consumer key that is missing. Without it all who leave it out would share one unit.
   */
  missingIn(pool: Pool): ConsumerPart | undefined {
    if (!this.isStrict) return undefined
    const { consumerKey } = pool.spec
    for (const part of consumerKey) {
      if (part === 'session' || part === 'owner') continue
      // A key without modules knows no business groups: a user without a group is still one consumer.
      if (part === 'group' && !this.isGroupFromKey && consumerKey.length > 1) continue
      if ((part === 'callerGroup' ? this.callerGroup : this.subject[part]) === '') return part
    }
    return undefined
  }

  /** Whether a contracted on-demand product before this pool is over its limit: then the list ends there. */
  isBlockedBefore(pool: Pool): boolean {
    if (!this.isStrict) return false
    for (const each of this.pools) {
      if (each === pool) return false
      if (each.isOverMetric) return true
    }
    return false
  }

  /** Several units mean nothing where a product counts users or nothing. */
  unitsOf(pool: Pool): number {
    return pool.hasUnits ? this.units : 1
  }

  /** The consumer, by the product's template; undefined where each request counts by itself. */
  keyIn(pool: Pool): string | undefined {
    const { consumerKey } = pool.spec
    if (consumerKey.length === 0) return undefined
    const { subject } = this
    if (consumerKey.length === 2 && consumerKey[0] === 'user' && consumerKey[1] === 'group') {
      this.#userGroup ??= `${subject.user}\0${subject.group}`
      return this.#userGroup
    }
    // One part more than others have, so it is nobody else's.
    if (this.isBorrow && !consumerKey.includes('user')) return '\0'.repeat(consumerKey.length) + subject.user
    let key = ''
    for (const part of consumerKey) {
      if (key !== '' || part !== consumerKey[0]) key += '\0'
      if (part === 'session') key += this.session.id
      else if (part === 'owner') key += `${this.session.id}/${this.owner}`
      else if (part === 'callerGroup') key += this.callerGroup
      else key += subject[part]
    }
    return key
  }

  /** What a cool-down holds on to. */
  coolKeyIn(pool: Pool): string {
    // Two parts more than others have: the host is kept from leases, and nobody from check-outs.
    if (this.isLease) return '\0'.repeat(pool.spec.consumerKey.length + 1) + this.subject.host
    return this.keyIn(pool) ?? this.subject.user
  }
}

const NO_POOLS: readonly Pool[] = []

export type AskedFields = {
  readonly callerGroup?: string
  readonly isStrict?: boolean
  readonly isAssignedOnly?: boolean
  readonly isGroupFromKey?: boolean
  readonly isBorrow?: boolean
  readonly seat?: Seat | undefined
  readonly isLease?: boolean
  readonly groupPools?: readonly Pool[]
  readonly module?: number
  readonly about?: About
  readonly subject: Subject
  readonly units: number
  readonly priority: number
  readonly feature: string
}
