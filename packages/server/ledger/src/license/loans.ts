import type { Core } from '../core.ts'
import type { Waiters } from '../wait/waiters.ts'
import type { LicenseRequest } from './asked.ts'
import type { Catalog } from './catalog.ts'
import { fitsLimits, isLentToOther, ownSeat } from './own-seat.ts'
import type { Loan, Pool } from './pool.ts'
import type { Subject } from './rules.ts'
import type { Seat } from './seat.ts'
import type { Seats } from './seats.ts'

/**
 * Makes all offline loans of one user in one pool share a single seat (the counted units of one consumer). If the user
 * is signed in with a seat that no other user shares, the loans use that seat. If not, the loans have a separate seat,
 * which the user's next sign-in will use too.
 */
export class Loans {
  readonly #core: Core
  readonly #waiters: Waiters
  readonly #seats: Seats
  readonly #catalog: Catalog

  constructor(core: Core, waiters: Waiters, seats: Seats, catalog: Catalog) {
    this.#core = core
    this.#waiters = waiters
    this.#seats = seats
    this.#catalog = catalog
  }

  /**
   * Adds a loan to the pool's index of loans by user. It is also used when the ledger is restored. Loans must be added
   * oldest first.
   */
  add(loan: Loan): void {
    const { pool, subject } = loan.seat
    pool.loans.set(subject.user, [...(pool.loans.get(subject.user) ?? []), loan])
  }

  remove(loan: Loan): void {
    const { pool, subject, grantCount } = loan.seat
    const rest = pool.loans.get(subject.user)?.filter((each) => each !== loan)
    if (rest === undefined) return
    if (rest.length > 0) pool.loans.set(subject.user, rest)
    else pool.loans.delete(subject.user)
    if (grantCount > 0) this.#wakeWaiters(loan.seat)
  }

  /** Rebuilds the pool's index of loans by user, because the normalization of user names may have changed. */
  reindex(pool: Pool, all: Iterable<Loan>): void {
    if (pool.borrowed === 0) return
    pool.loans.clear()
    for (const loan of all) if (loan.seat.pool === pool) this.add(loan)
  }

  /**
   * Returns the existing seat (counted units) of this user that a new loan would share, or undefined if there is none.
   */
  seatToShare(pool: Pool, user: string): Seat | undefined {
    const lent = pool.loans.get(user)?.[0]?.seat
    if (lent !== undefined) return lent
    const seats = seatsOf(pool, user)
    return seats.find(({ grantCount }) => grantCount > 0) ?? seats[0]
  }

  /**
   * Moves another user's loans to a new seat (counted unit), if the check-out is about to share the seat that these
   * loans use. A borrowed unit serves only its borrower.
   *
   * @returns the user whose loans were moved, or undefined if none were
   */
  separate(pool: Pool, asked: LicenseRequest): string | undefined {
    const seat = pool.loans.size === 0 ? undefined : ownSeat(pool, asked)
    if (seat === undefined || !isLentToOther(seat, asked)) return undefined
    const { subject } = seat
    const own = this.#seats.newSeat(pool, undefined, offline(subject), 1)
    for (const loan of pool.loans.get(subject.user)!) if (loan.seat === seat) this.#move(loan, own)
    if (fitsLimits(seat, asked.subject, seat.units)) this.#seats.transfer(seat, seat.key, asked.subject)
    return subject.user
  }

  /**
   * Moves all loans of a user to one seat (counted unit), and prefers the seat with which the user is signed in. Call
   * it after a new loan, a sign-in or a sign-out.
   */
  settle(pool: Pool, user: string | undefined): void {
    const loans = user === undefined ? undefined : pool.loans.get(user)
    if (user === undefined || loans === undefined) return
    const lent = loans[0]!.seat
    const inUse = lent.grantCount > 0 ? lent : seatsOf(pool, user).find(({ grantCount }) => grantCount > 0)
    const seat = inUse ?? lent
    for (const loan of loans) {
      const before = loan.seat
      if (before === seat) continue
      this.#move(loan, seat)
      this.#seats.leave(before)
    }
    const signedIn = seat.firstGrant?.subject
    if (signedIn?.user === user) this.countFor(seat, signedIn)
    else if (signedIn === undefined && pool.spec.nature !== 'named')
      this.#seats.transfer(seat, undefined, offline(seat.subject))
    this.#wakeWaiters(seat)
  }

  /**
   * Sets the identity under which a borrowed seat (counted unit) is counted. The seat always gets the user name in
   * `subject`. It also gets the group, company and host, unless that would break a `max` rule or the limit for one
   * host.
   */
  countFor(seat: Seat, subject: Subject): void {
    const next = fitsLimits(seat, subject, seat.units) ? subject : { ...seat.subject, user: subject.user }
    this.#seats.transfer(seat, seat.key, next)
  }

  #move(loan: Loan, seat: Seat): void {
    loan.seat.borrows -= 1
    loan.seat = seat
    seat.borrows += 1
    this.#core.rows.mark(loan)
  }

  /**
   * Wakes the waiting check-outs of this seat's user or consumer. They may now be able to share the seat's units,
   * whichever queue and position they are in.
   */
  #wakeWaiters({ pool, key, subject }: Seat): void {
    for (const each of this.#catalog.poolList) {
      if (each.isEmpty || each.installation !== pool.installation) continue
      for (const place of each.queue.places()) {
        const isSameConsumer = each === pool && key !== undefined && place.key === key
        if (!isSameConsumer && place.caller.asked.subject.user !== subject.user) continue
        each.queue.forgetHold(place)
        this.#waiters.nominate(place.caller)
      }
    }
    this.#waiters.touchLine(pool)
  }
}

/** Returns the identity of a borrower with an empty host, because the host that will use a borrowed unit is unknown. */
function offline(subject: Subject): Subject {
  return { ...subject, host: '' }
}

/**
 * Returns the seats (counted units) of the pool that only this user uses. The function scans the whole pool, so it is
 * called only for borrowers.
 */
function seatsOf(pool: Pool, user: string): Seat[] {
  const found: Seat[] = []
  for (let seat = pool.firstSeat; seat !== undefined; seat = seat.next) {
    if (seat.state === 'resting') continue
    let grant = seat.firstGrant
    if ((grant === undefined || seat.borrows > 0) && seat.subject.user !== user) continue
    while (grant?.subject.user === user) grant = grant.nextOfSeat
    if (grant === undefined) found.push(seat)
  }
  return found
}
