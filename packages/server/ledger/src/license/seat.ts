import type { Row, RowKey } from '../rows.ts'
import type { Deadline } from './deadline.ts'
import type { Grant } from './grant.ts'
import type { Pool } from './pool.ts'
import type { SeatRow } from './row-shapes.ts'
import { requestFieldsOf, type Subject } from './rules.ts'
import type { Account } from './usage.ts'

/**
 * The state of a seat (the license units of one consumer).
 * - `held`: the seat has grants, is assigned to a named user, or is borrowed.
 * - `lingering`: the seat was released, but stays with its consumer for a while and still counts as used.
 * - `resting`: the seat was released and is kept for reuse. It is freed as soon as another request needs its units.
 */
export type SeatState = SeatRow['state']

/**
 * A seat: the license units that one consumer uses in a pool. Several grants of the consumer can share it. Stored as
 * row `t/<id>`.
 */
export class Seat implements Row {
  readonly id: number
  readonly pool: Pool
  /**
   * The key of the consumer, built from fields such as user and group. Requests with the same key share these units.
   * Undefined if each request is counted separately.
   */
  key: string | undefined
  subject: Subject
  units: number
  /**
   * The serial number of the seat's unit within the pool. If the seat has several units, it is the number of the first.
   */
  readonly unit: number
  /**
   * The cluster time at which the unit was first taken. If the product has `reuseFrom: 'acquire'`, the window in which
   * the unit is kept for reuse begins at this time.
   */
  readonly takenMs: number
  /** The wall-clock time at which the consumer took these units, or at which they were assigned to the named user. */
  sinceMs: number
  state: SeatState = 'held'
  /** True while the unit is assigned to a named user. */
  assigned = false
  /**
   * The identity or client name of the session that assigned the license unit to its named user, for display. Empty if
   * the unit was never assigned, or if an earlier release stored it without this field.
   */
  assignedBy = ''
  /**
   * Only for a named-user unit: the namespaces in which its user has signed in, or was assigned by a credential that is
   * limited to namespaces.
   */
  namespaces: readonly string[] | undefined = undefined
  /** True if an administrator assigned the unit to a named user who has never used it. */
  isUnused = false
  borrows = 0
  /** True if the units belong to a lease: a block of units that one program takes at once and distributes itself. */
  isLease = false
  grantCount = 0
  firstGrant: Grant | undefined = undefined
  lastGrant: Grant | undefined = undefined
  /**
   * The timer that frees the units of a released seat, while the seat is kept for its consumer (`lingering`) or for
   * reuse (`resting`).
   */
  deadline: Deadline | undefined = undefined
  /**
   * The time for which the application asked to keep the unit after its release. It is set only while a `linger` rule
   * keeps the unit for longer than that.
   */
  askedLingerMs: number | undefined = undefined
  /**
   * The sort key of the seat in the pool's queue of units kept for reuse. It is 0 while the seat is not in that queue.
   */
  restOrder = 0
  previousResting: Seat | undefined = undefined
  nextResting: Seat | undefined = undefined
  previous: Seat | undefined = undefined
  next: Seat | undefined = undefined
  /** The cluster time up to which the use of these units has been written to the usage log. */
  accruedMs: number
  account: Account | undefined = undefined
  /**
   * The feature whose check-out took the units, for usage reports. Empty if the check-out named no feature, or if an
   * earlier release stored the seat without this field.
   */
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

  /** True if no grant, named user or loan holds these units. */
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
      ...(this.namespaces && { namespaces: this.namespaces }),
      ...(this.askedLingerMs !== undefined && { askedLingerMs: this.askedLingerMs }),
      ...(this.feature !== '' && { feature: this.feature }),
      ...requestFieldsOf(subject),
    }
  }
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
 * Returns the namespaces to which the user of a named-user unit belongs: those stored with the unit, and those in which
 * the user is signed in now.
 */
export function namespacesOfSeat(seat: Seat): readonly string[] {
  const all = new Set(seat.namespaces)
  for (let grant = seat.firstGrant; grant !== undefined; grant = grant.nextOfSeat)
    all.add(grant.owner.session.namespace)
  return [...all]
}
