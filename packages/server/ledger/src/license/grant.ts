import type { About, GrantStatus } from '../contract.ts'
import { Holding, type Owner } from '../graph.ts'
import type { Row, RowKey } from '../rows.ts'
import type { Deadline } from './deadline.ts'
import type { Pool } from './pool.ts'
import type { GrantRow } from './row-shapes.ts'
import { requestFieldsOf, type Subject } from './rules.ts'
import type { Seat } from './seat.ts'

/**
 * A grant: the result of one successful license check-out, which an owner holds in a pool. Stored as row `d/<order>`,
 * where `order` is the id of the grant.
 */
export class Grant extends Holding implements Row {
  readonly pool: Pool
  /**
   * The seat (the counted units of one consumer) that this grant uses. Undefined for a grant in mode `query`, which
   * takes no unit.
   */
  readonly seat: Seat | undefined
  subject: Subject
  readonly feature: string
  readonly status: GrantStatus
  /** The number of license units that the check-out requested. */
  readonly units: number
  readonly token: number
  /** The wall-clock time at which the grant was made, in milliseconds since 1970. */
  readonly sinceMs: number
  readonly lingerMs: number
  /**
   * The idle timeout that the check-out requested, or 0 for none. An administrator's rule may make the effective
   * timeout shorter.
   */
  readonly idleMs: number
  readonly module: number | undefined
  readonly about: About | undefined
  idle: Deadline | undefined = undefined
  /** Only for a timed grant: its entry in `pool.timedEnds`. */
  listedEnd: Deadline | undefined = undefined
  /** Only for a timed grant: the calendar time since which the license key has lacked its product, feature or module. */
  lapsedMs: number | undefined = undefined
  /** The wall-clock time at which the grant was last renewed. Undefined if it never was. */
  renewedMs: number | undefined = undefined
  /**
   * The time at which the grant's owner last used a lock, semaphore, code or number. Only the owner's oldest grant
   * stores this time.
   */
  worked: GrantRow['worked'] = undefined
  /**
   * Only for a lease (a block of units that a program distributes itself): the names of the holders that have one of
   * its units.
   */
  taken: Set<string> | undefined = undefined
  previousOfSeat: Grant | undefined = undefined
  nextOfSeat: Grant | undefined = undefined
  /** The links to the previous and the next grant in the list of all grants. */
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

  /**
   * The wall-clock time of the grant's last renewal or of its owner's last activity, whichever is later. Undefined if
   * there was neither since the check-out.
   */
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
      ...(this.lapsedMs !== undefined && { lapsedMs: this.lapsedMs }),
      ...(this.worked !== undefined && { worked: this.worked }),
      ...requestFieldsOf(subject),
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
