import type { GrantStatus } from '../contract.ts'
import type { Core } from '../core.ts'
import type { Owner } from '../graph.ts'
import type { Waiters } from '../wait/waiters.ts'
import { passOnWork } from './activity.ts'
import type { LicenseRequest } from './asked.ts'
import { arm, disarm } from './deadline.ts'
import { Grant } from './grant.ts'
import type { GrantTable } from './grant-table.ts'
import type { Loans } from './loans.ts'
import type { Pool } from './pool.ts'
import type { Subject } from './rules.ts'
import type { Seat } from './seat.ts'
import type { LingeringSnapshot, Seats } from './seats.ts'
import type { Sharers } from './sharers.ts'
import type { Tally } from './tally.ts'
import type { UsageLog } from './usage.ts'
import type { PoolVerdict } from './verdict.ts'

export type EndReason =
  'checkin' | 'ownerReleased' | 'sessionClosed' | 'sessionExpired' | 'undone' | 'idle' | 'forced' | 'excluded'

export interface GrantTerms {
  readonly lingerMs: number
  readonly idleMs: number
}

/** Creates and ends the license grants of owners, and manages their idle timeouts. */
export class Grants {
  /** The callback that runs for each new grant. It must not change replicated state. */
  onGranted: (grant: Grant) => void = () => {}
  readonly #core: Core
  readonly #waiters: Waiters
  readonly #seats: Seats
  readonly #loans: Loans
  readonly #tally: Tally
  readonly #usage: UsageLog
  readonly #sharers: Sharers
  readonly table: GrantTable

  constructor(
    core: Core,
    waiters: Waiters,
    parts: {
      readonly table: GrantTable
      readonly seats: Seats
      readonly loans: Loans
      readonly tally: Tally
      readonly usage: UsageLog
      readonly sharers: Sharers
    },
  ) {
    this.#core = core
    this.#waiters = waiters
    this.table = parts.table
    this.#seats = parts.seats
    this.#loans = parts.loans
    this.#tally = parts.tally
    this.#usage = parts.usage
    this.#sharers = parts.sharers
  }

  /** Creates the grant for a check-out that the pool has accepted, and takes or shares the units for it. */
  give(asked: LicenseRequest, owner: Owner, pool: Pool, verdict: PoolVerdict, terms: GrantTerms): Grant {
    const usedBefore = pool.used
    const borrower = this.#loans.separate(pool, asked)
    const seat = this.#seats.seatFor(asked, pool, verdict)
    const isShared = verdict === 'shared' && (seat.grantCount > 0 || seat.borrows > 0)
    const status = isShared ? 'waived' : 'inUse'
    const grant = this.#newGrant(asked, owner, pool, seat, status, terms)
    if (pool.loans.size > 0) {
      this.#loans.settle(pool, asked.subject.user)
      this.#loans.settle(pool, borrower)
    }
    this.#granted(grant, Math.max(0, pool.used - usedBefore))
    return grant
  }

  /** Creates a grant with the status `query`, which takes no license unit. */
  note(asked: LicenseRequest, owner: Owner, pool: Pool, terms: GrantTerms): Grant {
    const grant = this.#newGrant(asked, owner, pool, undefined, 'query', terms)
    this.#granted(grant, 0)
    return grant
  }

  /** Creates the grant for a lease: a block of license units that the owner distributes itself. */
  lease(asked: LicenseRequest, owner: Owner, pool: Pool, seat: Seat): Grant {
    const grant = this.#newGrant(asked, owner, pool, seat, 'inUse', { lingerMs: 0, idleMs: 0 })
    grant.taken = new Set()
    this.#granted(grant, seat.units)
    return grant
  }

  #newGrant(
    asked: LicenseRequest,
    owner: Owner,
    pool: Pool,
    seat: Seat | undefined,
    status: GrantStatus,
    { lingerMs, idleMs }: GrantTerms,
  ): Grant {
    const core = this.#core
    const { subject, feature, module, about } = asked
    const fields = {
      subject,
      feature,
      status,
      units: asked.unitsOf(pool),
      token: core.nextToken(),
      sinceMs: core.wallMs,
      lingerMs,
      idleMs,
      module,
      about,
    }
    const grant = new Grant(owner, core.nextOrder(), pool, seat, fields)
    this.link(grant)
    core.rows.mark(grant)
    const wanted = this.idleOf(grant)
    if (wanted > 0) this.armIdle(grant, core.timeMs + wanted)
    if (seat !== undefined) {
      this.#usage.checkedOut(this.#tally.accountOf(seat))
      const ofFeature = this.#tally.featureAccountOf(seat, feature)
      if (ofFeature !== undefined) this.#usage.checkedOut(ofFeature)
    }
    this.#tally.measure(pool)
    // Wake the waiting check-outs of the same consumer, because they can now share the unit that was just granted.
    if (seat?.key !== undefined) {
      this.#nominateSame(pool, seat.key)
      for (const caller of this.#sharers.of(asked)) this.#waiters.nominate(caller)
    }
    return grant
  }

  #nominateSame({ queue }: Pool, key: string): void {
    if (queue.size === 0) return
    for (const { caller } of queue.sameConsumer(key)) this.#waiters.nominate(caller)
  }

  /**
   * Adds a grant to its seat (counted units), its owner and the table of grants. It is also used when the ledger is
   * restored, where grants must be linked in the order of their ids.
   */
  link(grant: Grant): void {
    const { owner } = grant
    grant.seat?.addGrant(grant)
    owner.addHolding(grant)
    owner.oldestGrant ??= grant
    owner.session.grantCount += 1
    this.table.add(grant)
    countStatus(grant, 1)
  }

  #granted(grant: Grant, units: number): void {
    this.onGranted(grant)
    const { pool, owner, token, status } = grant
    const { session } = owner
    this.#core.emitLicense(
      'license.granted',
      session.namespace,
      pool.label,
      session.id,
      owner.name,
      token,
      units,
      status,
    )
  }

  /**
   * Ends a license grant. If nothing else holds the grant's units, they stay with the consumer for a while
   * (`lingering`), are kept for reuse (`resting`), or are freed (`released`).
   */
  end(
    grant: Grant,
    reason: EndReason,
    kept?: LingeringSnapshot,
  ): 'released' | 'shared' | 'resting' | 'lingering' {
    const core = this.#core
    const { pool, owner, seat } = grant
    const { session } = owner
    this.disarmIdle(grant)
    if (grant.listedEnd !== undefined) pool.timedEnds.clear(grant.listedEnd)
    this.table.delete(grant)
    session.grantCount -= 1
    countStatus(grant, -1)
    core.rows.remove(grant)
    const usedBefore = pool.used
    let status: 'released' | 'shared' | 'resting' | 'lingering' = 'released'
    if (seat !== undefined) {
      seat.removeGrant(grant)
      if (reason !== 'undone') this.#seats.noteUse(seat)
      // Check whether another grant or a loan still uses the seat (the consumer's units). If so, the seat can be
      // reduced to the units that these still need. A loan needs one unit.
      const isShared = seat.borrows > 0 || seat.grantCount > 0
      if (isShared && seat.units > 1 && grant.units === seat.units) this.#seats.shrink(seat)
      if (seat.grantCount > 0) status = 'shared'
      else if (kept?.seat === seat && seat.borrows === 0) status = this.#seats.keepAgain(kept)
      else if (seat.isIdle) {
        const isTaken = reason === 'forced' || reason === 'excluded'
        // Decide whether the license unit is freed at once: after a rolled-back check-out, a forced release or an
        // exclusion by a rule. In the last two cases, a named-user unit must still wait for `reassignMs` before another
        // user gets it.
        const isGone = reason === 'undone' || (isTaken && pool.spec.reassignMs === undefined)
        status = isGone ? this.#seats.release(seat) : this.#seats.retire(seat, grant)
      }
      if (pool.loans.size > 0) this.#loans.settle(pool, (seat.firstGrant ?? seat).subject.user)
    }
    passOnWork(core, grant)
    owner.removeHolding(grant)
    this.#tally.measure(pool)
    const kind =
      reason === 'idle' || reason === 'forced' || reason === 'excluded'
        ? 'license.revoked'
        : 'license.released'
    const units = usedBefore - pool.used
    const id = kind === 'license.revoked' ? grant.order : undefined
    core.emitLicense(
      kind,
      session.namespace,
      pool.label,
      session.id,
      owner.name,
      grant.token,
      units,
      reason,
      id,
    )
    return status
  }

  /**
   * Normalizes the names (user, group, company, host) in all existing grants with `spell`. Call it when the way of
   * comparing names has changed.
   */
  respell(spell: (subject: Subject) => Subject): void {
    for (const grant of this.table) {
      const subject = spell(grant.subject)
      if (subject === grant.subject) continue
      grant.subject = subject
      this.#core.rows.mark(grant)
    }
  }

  /**
   * Returns a snapshot of the released units that are still kept for the check-out's consumer (lingering), or undefined
   * if there are none. Call it before granting the check-out, so that `undo` can restore these units.
   */
  keptBefore(asked: LicenseRequest): LingeringSnapshot | undefined {
    if (asked.chosen === undefined) return undefined
    return this.#seats.keptFor(asked, asked.chosen)
  }

  /**
   * Rolls back a grant that was made in the current step of the ledger. If that check-out also assigned a new
   * named-user unit, the assignment is rolled back too.
   */
  undo(id: number, orderBefore: number, kept: LingeringSnapshot | undefined): void {
    const grant = this.table.get(id)!
    const { seat, pool } = grant
    this.end(grant, 'undone', kept)
    if (seat?.assigned !== true || seat.id <= orderBefore) return
    seat.assigned = false
    pool.assigned -= 1
    this.#core.emitValue('license.unassigned', '', pool.label, 0, '', seat.subject.user)
    this.#seats.releaseIdle(seat)
  }

  /**
   * Returns the idle timeout of a grant: the shorter of the requested timeout and the one from the rules. Returns 0 if
   * there is no timeout.
   */
  idleOf(grant: Pick<Grant, 'pool' | 'subject' | 'idleMs'>): number {
    const { rules, spec } = grant.pool
    // A machine uses its licensed processor cores without sending commands, so it always looks idle. For such a
    // product, only an idle rule that names the product applies.
    const isCores = spec.nature === 'processing'
    const byRule = rules?.idleMs(grant.subject, isCores) ?? 0
    if (byRule === 0 || grant.idleMs === 0) return Math.max(byRule, grant.idleMs)
    return Math.min(byRule, grant.idleMs)
  }

  /** Records that the grant is still in use, and restarts its idle timeout. */
  renew(grant: Grant): void {
    const core = this.#core
    const idleMs = this.idleOf(grant)
    if (idleMs > 0) this.armIdle(grant, core.timeMs + idleMs)
    grant.renewedMs = core.wallMs
    core.rows.mark(grant)
  }

  /**
   * Returns the cluster time until which the owner's last activity (such as taking a lock) protects the grant from its
   * idle timeout. Returns 0 if no activity is recorded.
   */
  busyUntilMs(grant: Grant): number {
    const worked = grant.ownerWorked
    return worked === undefined ? 0 : worked.timeMs + this.idleOf(grant)
  }

  #idleDue(grant: Grant): void {
    const core = this.#core
    const untilMs = this.busyUntilMs(grant)
    if (this.idleOf(grant) === 0) {
      // The grant has no idle timeout any more, so cancel the timer. It was set under an earlier license key, or stored
      // by an earlier release.
      this.disarmIdle(grant)
      core.rows.mark(grant)
    } else if (untilMs > core.timeMs) this.armIdle(grant, untilMs)
    else this.end(grant, 'idle')
  }

  armIdle(grant: Grant, deadlineMs: number): void {
    this.disarmIdle(grant)
    grant.idle = arm(this.#core, grant.pool, deadlineMs, grant.order, () => this.#idleDue(grant))
    this.#core.rows.mark(grant)
  }

  disarmIdle(grant: Grant): void {
    if (grant.idle !== undefined) disarm(this.#core, grant.pool, grant.idle)
    grant.idle = undefined
  }
}

function countStatus({ pool, status }: Grant, by: number): void {
  if (status === 'inUse') pool.inUseCount += by
  else if (status === 'waived') pool.waivedCount += by
  else pool.queryCount += by
}
