import type { LicenseRequest } from './asked.ts'
import type { Pool } from './pool.ts'
import type { Subject } from './rules.ts'
import type { Seat } from './seat.ts'

// The functions in this file find the existing seat (the counted units of one consumer) that a request would use. They
// change no state.

/**
 * Returns the existing seat (counted units) that a request would use. That is the seat of the request's consumer, or
 * else a unit that the user has borrowed and is not signed in with. Returns undefined if there is neither.
 */
export function ownSeat(pool: Pool, asked: LicenseRequest): Seat | undefined {
  if (asked.seat !== undefined) return asked.seat
  const key = asked.keyIn(pool)
  const seat = key === undefined ? undefined : pool.seats.get(key)
  if (pool.loans.size === 0) return seat
  const lent = pool.loans.get(asked.subject.user)?.[0]?.seat
  if (lent === undefined || lent.grantCount > 0) return seat
  const units = asked.unitsOf(pool)
  if (seat !== undefined && seat.state !== 'resting') {
    // Check whether the pool has no free unit. If a product counts hosts, two users who have each borrowed a unit
    // normally need a third unit to sign in on the same host. In a full pool, each of them signs in with their own
    // borrowed unit instead.
    const isFull = pool.used + (pool.rules?.unfilled ?? 0) >= pool.inForce
    if (!isFull || !isLentToOther(seat, asked)) return seat
  }
  return fitsLimits(lent, asked.subject, units) ? lent : seat
}

/**
 * Returns true if the seat (counted units) is borrowed by a user other than the requester. A borrowed unit serves only
 * its borrower, so the loan needs a separate unit if the requester shares this seat.
 */
export function isLentToOther(seat: Seat | undefined, asked: LicenseRequest): boolean {
  if (seat === undefined || seat.borrows === 0) return false
  return seat.subject.user !== asked.subject.user && seat.pool.loans.has(seat.subject.user)
}

/**
 * Returns true if the units of a seat can be counted for another identity (user, group, company, host) without breaking
 * a `max` rule or the limit for one host.
 */
export function fitsLimits({ pool, subject: before }: Seat, subject: Subject, units: number): boolean {
  const { rules, hosts, spec } = pool
  const isNewHost = spec.limitPerHost > 0 && subject.host !== before.host
  if (isNewHost && (hosts.get(subject.host) ?? 0) + units > spec.limitPerHost) return false
  if (rules === undefined) return true
  const counted = [...rules.match(before)]
  return rules
    .match(subject)
    .every(
      (bound) =>
        bound.rule.kind !== 'max' || counted.includes(bound) || bound.used + units <= bound.rule.amount!,
    )
}
