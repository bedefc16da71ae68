import type { Row, RowKey } from '../rows.ts'
import type { Deadline } from './deadline.ts'
import type { Grant } from './grant.ts'
import type { Pool } from './pool.ts'
import type { SeatRow } from './row-shapes.ts'
import { requestFieldsOf, type Subject } from './rules.ts'
import type { Account } from './usage.ts'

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
  /** Of a named unit: where its user has signed in, or was assigned by a credential that is limited to namespaces. */
  namespaces: readonly string[] | undefined = undefined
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

/** The namespaces that have the user of a named unit, and those in which the user is signed in. */
export function namespacesOfSeat(seat: Seat): readonly string[] {
  const all = new Set(seat.namespaces)
  for (let grant = seat.firstGrant; grant !== undefined; grant = grant.nextOfSeat)
    all.add(grant.owner.session.namespace)
  return [...all]
}
