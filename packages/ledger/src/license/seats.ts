import type { Core } from '../core.ts'
import { COUNTING_LEVEL, TENANT_LEVEL } from '../levels.ts'
import { SEAT_NAMESPACES_MAX } from '../limits.ts'
import type { Asked } from './asked.ts'
import { arm, Deadline, disarm } from './deadline.ts'
import type { Grant } from './grant.ts'
import { ownSeat } from './own-seat.ts'
import type { Pool } from './pool.ts'
import type { Subject } from './rules.ts'
import { namespacesOfSeat, Seat } from './seat.ts'
import type { Tally } from './tally.ts'
import type { Verdict } from './verdict.ts'

/** A seat that was kept for its consumer without a grant, as it was before a check-out. */
export interface Kept {
  readonly seat: Seat
  readonly units: number
  readonly deadlineMs: number
  readonly assignedBy: string
  readonly namespaces?: Seat['namespaces']
  readonly sinceMs: number
  readonly askedLingerMs: number | undefined
}

/** How seats come, linger, rest and go. */
export class Seats {
  readonly #core: Core
  readonly #tally: Tally

  constructor(core: Core, tally: Tally) {
    this.#core = core
    this.#tally = tally
  }

  /** The consumer's units in a pool that said yes. */
  seatFor(asked: Asked, pool: Pool, verdict: Verdict): Seat {
    const seat = this.#seatFor(asked, pool, verdict)
    if (seat.assigned) this.addNamespace(seat, asked.session.namespace)
    return seat
  }

  /** The user of an assigned unit is one of this namespace too. */
  addNamespace(seat: Seat, namespace: string): void {
    if (this.#core.level < TENANT_LEVEL) return
    // A unit of an earlier level has no list yet, but its user may be signed in.
    const known = seat.namespaces ?? namespacesOfSeat(seat)
    if (seat.namespaces?.includes(namespace) || known.length >= SEAT_NAMESPACES_MAX) return
    seat.namespaces = [...new Set([...known, namespace])]
    this.#core.rows.mark(seat)
  }

  #seatFor(asked: Asked, pool: Pool, verdict: Verdict): Seat {
    const units = asked.unitsOf(pool)
    const key = asked.keyIn(pool)
    const own = ownSeat(pool, asked)
    if (own !== undefined && own.state !== 'resting') {
      const isOnlyLent = own.borrows > 0 && (own.key === undefined || own.key !== key)
      if (isOnlyLent && !asked.isBorrow) this.#takeOver(own, asked)
      if (own.state === 'lingering' && pool.spec.nature === 'named') this.assign(own, asked.session.who)
      const isAlone = own.state === 'lingering' && this.#core.level >= COUNTING_LEVEL
      this.hold(own)
      if (units > own.units) {
        this.makeRoom(pool, units - own.units)
        this.#tally.resize(own, units)
      } else if (isAlone && units < own.units) this.#tally.resize(own, units)
      return own
    }
    const resting = verdict === 'reused' ? (own ?? pool.firstResting) : undefined
    if (resting !== undefined) {
      this.#wake(resting)
      this.makeRoom(pool, units)
      resting.units = units
      resting.subject = asked.subject
      resting.namespaces = undefined
      // The consumer who had the seat must not find it again, and share it with the request.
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

  /** A user signs in with the unit that they have borrowed. */
  #takeOver(seat: Seat, asked: Asked): void {
    const { pool } = seat
    const key = asked.keyIn(pool)
    const other = key === undefined ? undefined : pool.seats.get(key)
    const isKeyTaken = other !== undefined && other.state !== 'resting'
    if (other?.state === 'resting') this.#free(other)
    this.transfer(seat, isKeyTaken ? undefined : key, asked.subject, asked.feature)
    if (pool.spec.nature === 'named') this.assign(seat, asked.session.who)
  }

  /** A counted seat goes to another consumer. No other seat may have the key. */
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

  /** What a check-out in this pool would take out of its waiting time. */
  keptFor(asked: Asked, pool: Pool): Kept | undefined {
    const key = asked.keyIn(pool)
    const seat = key === undefined ? undefined : pool.seats.get(key)
    if (seat?.state !== 'lingering' || seat.deadline === undefined) return undefined
    const { units, deadline, assignedBy, namespaces, sinceMs, askedLingerMs } = seat
    return { seat, units, deadlineMs: deadline.deadlineMs, assignedBy, namespaces, sinceMs, askedLingerMs }
  }

  /** The check-out is taken back: nobody got the seat, and its waiting time goes on. */
  keepAgain({ seat, units, deadlineMs, assignedBy, namespaces, sinceMs, askedLingerMs }: Kept): 'lingering' {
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

  /** A seat that is in use or kept for its consumer from now on does not end by itself. */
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

  /** The unit is the user's until somebody unassigns it. `by`: who wants that, for people. */
  assign(seat: Seat, by: string): void {
    const { pool, subject } = seat
    if (seat.assigned) return
    seat.assigned = true
    seat.namespaces = undefined
    pool.assigned += 1
    this.#core.rows.mark(seat)
    if (this.#core.level >= COUNTING_LEVEL) {
      seat.assignedBy = by
      seat.sinceMs = this.#core.wallMs
    }
    this.#core.emitValue('license.assigned', '', pool.label, 0, '', subject.user)
  }

  /** The unit comes free when nobody uses it, and after the time that the key asks for. */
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
   * After an unassignment or the end of a borrow. If nobody has the seat any more, the next user gets it after the time that
   * the key asks for, so that one named unit does not serve many people in turns. A seat that was never used served nobody:
   * it was a mistake, and is free at once.
   */
  leave(seat: Seat): void {
    if (!seat.isIdle) return
    if (seat.isUnused || !this.#lingers(seat, seat.pool.spec.reassignMs)) this.releaseIdle(seat)
  }

  /** From now on its named user counts as one who has worked with it. */
  noteUse(seat: Seat): void {
    if (!seat.isUnused) return
    seat.isUnused = false
    this.#core.rows.mark(seat)
  }

  /** The product is not for named users any more: a unit that was kept for one is free as soon as nobody uses it. */
  forgetNames(pool: Pool): void {
    let next: Seat | undefined
    for (let seat = pool.firstSeat; seat !== undefined; seat = next) {
      next = seat.next
      this.unassign(seat)
      if (seat.state === 'lingering') this.#lingerOver(seat)
    }
  }

  /** @param askedMs for how long the application wanted it, if a rule has made that longer */
  #lingers(seat: Seat, ms = 0, askedMs?: number): boolean {
    if (ms === 0) return false
    const { pool } = seat
    seat.state = 'lingering'
    if (this.#core.level >= COUNTING_LEVEL) seat.askedLingerMs = askedMs
    pool.lingering += seat.units
    this.armLinger(seat, this.#core.timeMs + ms)
    this.#core.rows.mark(seat)
    return true
  }

  /**
   * Names are compared in another way from now on. If two seats turn out to be of one consumer, the later one counts
   * by itself until its grants end, and a user who was named twice keeps one of the units.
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
        // Else it is a key of other terms: it was taken before the product counted by this part.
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

  /** Resting units give way until `need` more fit. */
  makeRoom(pool: Pool, need: number): void {
    while (pool.used + pool.resting + need > pool.inForce && pool.firstResting !== undefined) {
      this.#free(pool.firstResting)
    }
  }

  /** The seat's last grant went. */
  retire(seat: Seat, { lingerMs: asked, subject }: Grant): 'released' | 'resting' | 'lingering' {
    const core = this.#core
    const { pool } = seat
    const { reassignMs = 0 } = pool.spec
    const mayLinger = seat.key !== undefined && !seat.isLease
    const byRuleMs = mayLinger ? (pool.rules?.lingerMs(subject) ?? 0) : 0
    const lingerMs = mayLinger ? Math.max(asked, byRuleMs) : 0
    if (this.#lingers(seat, Math.max(lingerMs, reassignMs), byRuleMs > asked ? asked : undefined))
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

  /** A seat in use gives its units back at once. */
  release(seat: Seat): 'released' {
    this.#tally.vacate(seat)
    this.#free(seat)
    return 'released'
  }

  /** For those whose seat was kept without a grant: unassigned, returned. */
  releaseIdle(seat: Seat): void {
    if (!seat.isIdle) return
    this.release(seat)
    this.#tally.measure(seat.pool)
  }

  /** The largest of those who still share it counts. */
  shrink(seat: Seat): void {
    let most = 1
    for (let grant = seat.firstGrant; grant !== undefined; grant = grant.nextOfSeat) {
      if (grant.units > most) most = grant.units
    }
    if (most < seat.units) this.#tally.resize(seat, most)
  }

  /** The rules are new: a unit that lingers does so for no longer than they say, and not for one whom they exclude (O22). */
  obeyRules(pool: Pool): void {
    const { rules, spec } = pool
    // No rule is a way around the waiting time of a named unit.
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

  /** Not in the pool's list: a resting unit is free for who needs it. */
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

  #wake(seat: Seat): void {
    seat.pool.removeResting(seat)
    seat.state = 'held'
    seat.restOrder = 0
    this.#disarm(seat)
  }

  /** A seat that counts no more vanishes. */
  #free(seat: Seat): void {
    const { pool } = seat
    if (seat.state === 'resting') this.#wake(seat)
    else if (seat.deadline !== undefined) this.#disarm(seat)
    pool.removeSeat(seat)
    this.#core.rows.remove(seat)
  }

  #disarm(seat: Seat): void {
    if (seat.deadline !== undefined) disarm(this.#core, seat.pool, seat.deadline)
    seat.deadline = undefined
  }
}
