import type { Core } from '../core.ts'
import { SEAT_NAMESPACES_MAX } from '../limits.ts'
import type { LicenseRequest } from './asked.ts'
import { arm, Deadline, disarm } from './deadline.ts'
import type { Grant } from './grant.ts'
import { ownSeat } from './own-seat.ts'
import type { Pool } from './pool.ts'
import type { Subject } from './rules.ts'
import { namespacesOfSeat, Seat } from './seat.ts'
import type { Tally } from './tally.ts'
import type { PoolVerdict } from './verdict.ts'

/**
 * A snapshot of a lingering seat (released units that are still kept for their consumer), taken before a check-out so
 * that the check-out can be rolled back.
 */
export interface LingeringSnapshot {
  readonly seat: Seat
  readonly units: number
  readonly deadlineMs: number
  readonly assignedBy: string
  readonly namespaces?: Seat['namespaces']
  readonly sinceMs: number
  readonly askedLingerMs: number | undefined
}

/**
 * Manages the life cycle of seats. A seat is the license units of one consumer. After its release it may be kept for
 * that consumer (`lingering`) or for reuse (`resting`) before it is freed.
 */
export class Seats {
  readonly #core: Core
  readonly #tally: Tally

  constructor(core: Core, tally: Tally) {
    this.#core = core
    this.#tally = tally
  }

  /**
   * Returns the seat (the consumer's counted units) for a request that the pool has accepted. It shares, enlarges or
   * reuses an existing seat, or creates a new one.
   */
  seatFor(asked: LicenseRequest, pool: Pool, verdict: PoolVerdict): Seat {
    const seat = this.#seatFor(asked, pool, verdict)
    if (seat.assigned) this.addNamespace(seat, asked.session.namespace)
    return seat
  }

  /** Records that the user of an assigned named-user unit also belongs to this namespace. */
  addNamespace(seat: Seat, namespace: string): void {
    // A unit that was just assigned, or that an earlier release stored, has no list of namespaces yet. Start its list
    // with the namespaces in which its user is signed in.
    const known = seat.namespaces ?? namespacesOfSeat(seat)
    if (seat.namespaces?.includes(namespace) || known.length >= SEAT_NAMESPACES_MAX) return
    seat.namespaces = [...new Set([...known, namespace])]
    this.#core.rows.mark(seat)
  }

  #seatFor(asked: LicenseRequest, pool: Pool, verdict: PoolVerdict): Seat {
    const units = asked.unitsOf(pool)
    const key = asked.keyIn(pool)
    const own = ownSeat(pool, asked)
    if (own !== undefined && own.state !== 'resting') {
      const isOnlyLent = own.borrows > 0 && (own.key === undefined || own.key !== key)
      if (isOnlyLent && !asked.isBorrow) this.#takeOver(own, asked)
      if (own.state === 'lingering' && pool.spec.nature === 'named') this.assign(own, asked.session.who)
      const isAlone = own.state === 'lingering'
      this.hold(own)
      if (units > own.units) {
        this.makeRoom(pool, units - own.units)
        this.#tally.resize(own, units)
      } else if (isAlone && units < own.units) this.#tally.resize(own, units)
      return own
    }
    const resting = verdict === 'reused' ? (own ?? pool.firstResting) : undefined
    if (resting !== undefined) {
      this.#stopResting(resting)
      this.makeRoom(pool, units)
      resting.units = units
      resting.subject = asked.subject
      resting.namespaces = undefined
      // When a request for one service call (not for a person) reuses a license unit, remove the previous consumer's
      // key from the unit. That consumer would otherwise find the unit again and share it with the call.
      if (asked.subject.isRequest && resting.key !== undefined) {
        pool.seats.delete(resting.key)
        resting.key = undefined
      }
      this.#tally.occupy(resting, asked.feature)
      this.#core.rows.mark(resting)
      return resting
    }
    const seat = this.newSeat(pool, key, asked.subject, units, asked.feature)
    if (pool.spec.nature === 'named') this.assign(seat, asked.session.who)
    return seat
  }

  /** Makes a unit that a user has borrowed also serve that user's sign-in, so that the sign-in needs no second unit. */
  #takeOver(seat: Seat, asked: LicenseRequest): void {
    const { pool } = seat
    const key = asked.keyIn(pool)
    const other = key === undefined ? undefined : pool.seats.get(key)
    const isKeyTaken = other !== undefined && other.state !== 'resting'
    if (other?.state === 'resting') this.#free(other)
    this.transfer(seat, isKeyTaken ? undefined : key, asked.subject, asked.feature)
    if (pool.spec.nature === 'named') this.assign(seat, asked.session.who)
  }

  /**
   * Transfers a seat (counted units) to another consumer, and updates the counters. No other seat of the pool may have
   * the consumer key `key`.
   */
  transfer(seat: Seat, key: string | undefined, subject: Subject, feature = seat.feature): void {
    const { pool } = seat
    const { ceiling } = pool
    this.#tally.vacate(seat)
    if (seat.key !== undefined) pool.seats.delete(seat.key)
    if (key !== undefined) pool.seats.set(key, seat)
    seat.key = key
    seat.subject = subject
    seat.feature = feature
    seat.account = undefined
    seat.featureAccount = undefined
    this.#tally.count(seat, seat.units)
    pool.ceiling = ceiling
    this.#core.rows.mark(seat)
  }

  /**
   * Returns a snapshot of the lingering seat (released units still kept for their consumer) that this check-out would
   * take again. Returns undefined if the consumer has no such seat.
   */
  keptFor(asked: LicenseRequest, pool: Pool): LingeringSnapshot | undefined {
    const key = asked.keyIn(pool)
    const seat = key === undefined ? undefined : pool.seats.get(key)
    if (seat?.state !== 'lingering' || seat.deadline === undefined) return undefined
    const { units, deadline, assignedBy, namespaces, sinceMs, askedLingerMs } = seat
    return { seat, units, deadlineMs: deadline.deadlineMs, assignedBy, namespaces, sinceMs, askedLingerMs }
  }

  /**
   * Rolls back a check-out that took a lingering seat (released units still kept for their consumer). The seat lingers
   * again, until its original deadline.
   */
  keepAgain({
    seat,
    units,
    deadlineMs,
    assignedBy,
    namespaces,
    sinceMs,
    askedLingerMs,
  }: LingeringSnapshot): 'lingering' {
    const { pool } = seat
    if (seat.assigned) {
      seat.assigned = false
      pool.assigned -= 1
      this.#core.emitValue('license.unassigned', '', pool.label, 0, '', seat.subject.user)
    }
    seat.assignedBy = assignedBy
    seat.namespaces = namespaces
    seat.sinceMs = sinceMs
    if (seat.units !== units) this.#tally.resize(seat, units)
    pool.ceiling = Math.max(pool.ceiling, pool.used)
    seat.state = 'lingering'
    seat.askedLingerMs = askedLingerMs
    pool.lingering += units
    this.armLinger(seat, deadlineMs)
    this.#core.rows.mark(seat)
    return 'lingering'
  }

  /**
   * Cancels the timer that would free a lingering seat (released units still kept for their consumer), because the seat
   * is used or assigned again.
   */
  hold(seat: Seat): void {
    if (seat.state === 'lingering') this.#stopLingering(seat)
  }

  newSeat(pool: Pool, key: string | undefined, subject: Subject, units: number, feature = ''): Seat {
    const core = this.#core
    this.makeRoom(pool, units)
    const seat = new Seat(pool, {
      id: core.nextOrder(),
      key,
      subject,
      units,
      unit: pool.lastUnit + 1,
      takenMs: core.timeMs,
      sinceMs: core.wallMs,
      accruedMs: core.timeMs,
    })
    pool.lastUnit += units
    pool.addSeat(seat)
    core.rows.mark(pool)
    core.rows.mark(seat)
    this.#tally.occupy(seat, feature)
    return seat
  }

  /**
   * Assigns a unit to its named user, who keeps it until it is unassigned. `by` names the client that caused the
   * assignment, for display.
   */
  assign(seat: Seat, by: string): void {
    const { pool, subject } = seat
    if (seat.assigned) return
    seat.assigned = true
    seat.namespaces = undefined
    pool.assigned += 1
    this.#core.rows.mark(seat)
    seat.assignedBy = by
    seat.sinceMs = this.#core.wallMs
    this.#core.emitValue('license.assigned', '', pool.label, 0, '', subject.user)
  }

  /**
   * Removes the assignment of a license unit to its named user. The unit becomes free once it is no longer in use and
   * the waiting time from the license key (`reassignMs`) has passed. A unit that was never used has no waiting time.
   */
  unassign(seat: Seat): void {
    const { pool, subject } = seat
    if (!seat.assigned) return
    seat.assigned = false
    pool.assigned -= 1
    this.#core.rows.mark(seat)
    this.#core.emitValue('license.unassigned', '', pool.label, 0, '', subject.user)
    this.leave(seat)
  }

  /**
   * Releases a seat (counted unit) after an unassignment or the end of a loan, if nothing else holds it. Another user
   * gets a named-user unit only after the waiting time from the license key; this prevents several people from taking
   * turns with one unit. A unit that was never used is free at once, because its assignment is assumed to be a mistake.
   */
  leave(seat: Seat): void {
    if (!seat.isIdle) return
    if (seat.isUnused || !this.#startLingering(seat, seat.pool.spec.reassignMs)) this.releaseIdle(seat)
  }

  /** Records that the named user has used the assigned unit, by clearing `isUnused`. */
  noteUse(seat: Seat): void {
    if (!seat.isUnused) return
    seat.isUnused = false
    this.#core.rows.mark(seat)
  }

  /**
   * Removes all assignments of named users from a pool whose product no longer counts named users. Each such unit
   * becomes free as soon as it is not in use.
   */
  forgetNames(pool: Pool): void {
    let next: Seat | undefined
    for (let seat = pool.firstSeat; seat !== undefined; seat = next) {
      next = seat.next
      this.unassign(seat)
      if (seat.state === 'lingering') this.#lingerOver(seat)
    }
  }

  /**
   * Keeps a released seat (counted units) for its consumer for `ms`. Returns false, and does nothing, if `ms` is 0.
   *
   * @param askedMs the time that the application requested, if a rule has made the time longer
   */
  #startLingering(seat: Seat, ms = 0, askedMs?: number): boolean {
    if (ms === 0) return false
    const { pool } = seat
    seat.state = 'lingering'
    seat.askedLingerMs = askedMs
    pool.lingering += seat.units
    this.armLinger(seat, this.#core.timeMs + ms)
    this.#core.rows.mark(seat)
    return true
  }

  /**
   * Normalizes the names in all seats (counted units) of a pool with `spell`, after the way of comparing names has
   * changed. If two seats then belong to one consumer, one of them counts separately until its grants end. A named user
   * who had two units keeps one.
   */
  respell(pool: Pool, spell: (subject: Subject) => Subject): void {
    let next: Seat | undefined
    for (let seat = pool.firstSeat; seat !== undefined; seat = next) {
      next = seat.next
      const { subject: before, key } = seat
      const subject = spell(before)
      if (subject === before) continue
      const isCounted = seat.state !== 'resting'
      if (isCounted) this.#tally.vacate(seat)
      seat.subject = subject
      seat.account = undefined
      if (isCounted) this.#tally.count(seat, seat.units)
      this.#core.rows.mark(seat)
      if (key === undefined) continue
      const parts = key.split('\0')
      for (const [place, part] of pool.spec.consumerKey.entries()) {
        if (part !== 'user' && part !== 'group' && part !== 'company' && part !== 'host') continue
        // The consumer key joins fields such as user and host. Normalize this field in the key only if the key has its
        // old value at this position. A key that was built before the product counted by this field has something else
        // there.
        if (parts[place] === before[part]) parts[place] = subject[part]
      }
      const wanted = parts.join('\0')
      if (wanted === key) continue
      pool.seats.delete(key)
      const isTwice = pool.seats.has(wanted)
      seat.key = isTwice ? undefined : wanted
      if (!isTwice) pool.seats.set(wanted, seat)
      else if (seat.assigned) {
        seat.assigned = false
        pool.assigned -= 1
        this.#core.emitValue('license.unassigned', '', pool.label, 0, '', before.user)
        this.releaseIdle(seat)
      }
    }
  }

  /** Frees units that are kept for reuse, oldest first, until the pool has capacity for `need` more units. */
  makeRoom(pool: Pool, need: number): void {
    while (pool.used + pool.resting + need > pool.inForce && pool.firstResting !== undefined) {
      this.#free(pool.firstResting)
    }
  }

  /**
   * Handles a seat (counted units) whose last grant has ended. The seat is kept for its consumer (`lingering`), kept
   * for reuse (`resting`), or freed (`released`).
   */
  retire(seat: Seat, { lingerMs: asked, subject }: Grant): 'released' | 'resting' | 'lingering' {
    const core = this.#core
    const { pool } = seat
    const { reassignMs = 0 } = pool.spec
    const mayLinger = seat.key !== undefined && !seat.isLease
    const byRuleMs = mayLinger ? (pool.rules?.lingerMs(subject) ?? 0) : 0
    const lingerMs = mayLinger ? Math.max(asked, byRuleMs) : 0
    if (this.#startLingering(seat, Math.max(lingerMs, reassignMs), byRuleMs > asked ? asked : undefined))
      return 'lingering'
    const { reuseMs, reuseFrom } = pool.spec
    const untilMs = (reuseFrom === 'acquire' ? seat.takenMs : core.timeMs) + reuseMs
    const mayRest = reuseMs > 0 && untilMs > core.timeMs && !seat.isLease && pool.hasUnits
    if (!mayRest || pool.used + pool.resting > pool.inForce) return this.release(seat)
    this.#tally.vacate(seat)
    seat.state = 'resting'
    seat.restOrder = core.nextOrder()
    pool.addResting(seat)
    this.armRest(seat, untilMs)
    core.rows.mark(seat)
    return 'resting'
  }

  /** Frees the units of a seat that counts as used, at once and without keeping them for reuse. */
  release(seat: Seat): 'released' {
    this.#tally.vacate(seat)
    this.#free(seat)
    return 'released'
  }

  /**
   * Frees the units of a seat if no grant, named user or loan holds them. It is used after an unassignment or the end
   * of a loan.
   */
  releaseIdle(seat: Seat): void {
    if (!seat.isIdle) return
    this.release(seat)
    this.#tally.measure(seat.pool)
  }

  /**
   * Reduces the units of a shared seat to the largest number that one of its remaining grants needs, but to no less
   * than 1.
   */
  shrink(seat: Seat): void {
    let most = 1
    for (let grant = seat.firstGrant; grant !== undefined; grant = grant.nextOfSeat) {
      if (grant.units > most) most = grant.units
    }
    if (most < seat.units) this.#tally.resize(seat, most)
  }

  /**
   * Applies new rules to the lingering units of a pool (released units still kept for their consumer). A time that came
   * from a `linger` rule is shortened if the new rules give less. A unit is freed at once if the new rules exclude its
   * consumer (rule O22 in docs/internals/invariants.md).
   */
  obeyRules(pool: Pool): void {
    const { rules, spec } = pool
    // Skip a named-user product that has a waiting time before a unit can be reassigned, because no rule may shorten
    // that time.
    if (spec.reassignMs !== undefined) return
    const nowMs = this.#core.timeMs
    let next: Seat | undefined
    for (let seat = pool.firstSeat; seat !== undefined && pool.lingering > 0; seat = next) {
      next = seat.next
      if (seat.state !== 'lingering') continue
      const { askedLingerMs, deadline, subject } = seat
      const isOut = rules !== undefined && rules.exclusion(rules.match(subject)) !== undefined
      if (askedLingerMs === undefined && !isOut) continue
      const lingerMs = isOut ? 0 : Math.max(askedLingerMs ?? 0, rules?.lingerMs(subject) ?? 0)
      if (nowMs + lingerMs >= deadline!.deadlineMs) continue
      if (lingerMs === 0) {
        this.#lingerOver(seat)
        continue
      }
      this.#disarm(seat)
      this.armLinger(seat, nowMs + lingerMs)
      this.#core.rows.mark(seat)
    }
  }

  armLinger(seat: Seat, deadlineMs: number): void {
    seat.deadline = arm(this.#core, seat.pool, deadlineMs, seat.id, () => this.#lingerOver(seat))
  }

  /**
   * Sets the timer that frees a unit kept for reuse. The timer is not added to `pool.dues`, the list of times at which
   * units become available, because any request can already take this unit.
   */
  armRest(seat: Seat, deadlineMs: number): void {
    seat.deadline = new Deadline(deadlineMs, seat.id, () => this.#free(seat))
    this.#core.timers.set(seat.deadline)
  }

  #lingerOver(seat: Seat): void {
    const { pool } = seat
    this.#stopLingering(seat)
    const { units } = seat
    this.release(seat)
    this.#tally.measure(pool)
    this.#core.emitLicense('license.released', '', pool.label, 0, '', 0, units, 'lingerOver')
  }

  #stopLingering(seat: Seat): void {
    seat.state = 'held'
    seat.askedLingerMs = undefined
    seat.pool.lingering -= seat.units
    this.#disarm(seat)
    this.#core.rows.mark(seat)
  }

  #stopResting(seat: Seat): void {
    seat.pool.removeResting(seat)
    seat.state = 'held'
    seat.restOrder = 0
    this.#disarm(seat)
  }

  /** Deletes a seat and its stored row. The seat's units must already have been subtracted from the units in use. */
  #free(seat: Seat): void {
    const { pool } = seat
    if (seat.state === 'resting') this.#stopResting(seat)
    else if (seat.deadline !== undefined) this.#disarm(seat)
    pool.removeSeat(seat)
    this.#core.rows.remove(seat)
  }

  #disarm(seat: Seat): void {
    if (seat.deadline !== undefined) disarm(this.#core, seat.pool, seat.deadline)
    seat.deadline = undefined
  }
}
