import type { LicenseRule } from '../contract.ts'
import type { LicenseRequest } from './asked.ts'
import { isLentToOther, ownSeat } from './own-seat.ts'
import type { RuleBlock } from './place.ts'
import type { Pool } from './pool.ts'
import { type CountedRule, overMax, unfilledOf } from './rules.ts'
import type { PoolVerdict } from './verdict.ts'

/**
 * Decides whether one pool can grant a check-out now, and returns how it can or why it cannot. The function changes
 * nothing, and its cost does not depend on the number of units in use.
 */
export function judge(pool: Pool, asked: LicenseRequest): PoolVerdict {
  if (!pool.listed) return 'notInContract'
  if (!pool.distributed) return 'notDistributed'
  if (asked.missingIn(pool) !== undefined) return 'invalid'
  const { rules } = pool
  let bounds = NO_BOUNDS
  if (rules !== undefined) {
    bounds = rules.match(asked.subject)
    if (rules.exclusion(bounds) !== undefined) return 'excluded'
  }
  if (pool.coolDowns.size > 0 && asked.coolDownEndIn(pool) !== undefined) return 'coolDown'
  if (pool.spec.nature === 'onDemand' && pool.metric > pool.metricMax) return 'metricExceeded'
  const units = asked.unitsOf(pool)
  let need = units
  const seat = ownSeat(pool, asked)
  const forLoan = isLentToOther(seat, asked) ? 1 : 0
  // A named-user unit in the state `lingering` does not count as assigned. Its user was unassigned, and the unit only
  // waits until it may go to another user.
  const isAssigned = seat !== undefined && seat.state !== 'lingering'
  const isUnnamed =
    pool.spec.nature === 'named' &&
    (asked.subject.isRequest === true || (asked.isAssignedOnly && !isAssigned))
  if (seat !== undefined && seat.state !== 'resting' && !isUnnamed) {
    need = Math.max(0, need - seat.units)
    if (need + forLoan === 0) return 'shared'
  }
  if (asked.isBlockedBefore(pool)) return 'metricExceeded'
  if (isUnnamed) return 'notAssigned'
  if (bounds.length > 0 && overMax(bounds, need) !== undefined) return 'overMax'
  if (isOverHost(pool, asked, need)) return 'overMax'
  const left = pool.inForce - pool.used - forLoan
  if (need > left) return 'exhausted'
  if (rules !== undefined && need > left - reservedFor(pool, bounds)) return 'reservedForOthers'
  if (seat?.state === 'resting') return 'reused'
  return pool.firstResting?.units === units && asked.keyIn(pool) === undefined ? 'reused' : 'free'
}

function isOverHost(pool: Pool, asked: LicenseRequest, need: number): boolean {
  const { limitPerHost } = pool.spec
  // The limit of units for one host does not apply to a loan, because the host that will use a borrowed unit is
  // unknown.
  return (
    limitPerHost > 0 && !asked.isBorrow && (pool.hosts.get(asked.subject.host) ?? 0) + need > limitPerHost
  )
}

/**
 * Returns the `max` rule or the reservation that blocks a waiting request, given the verdict that `judge` has just
 * returned. Thousands of requests may wait because of one rule, and with this result later scans of the queue can skip
 * them cheaply. Returns undefined if no such simple reason exists.
 */
export function blockingRuleOf(
  pool: Pool,
  asked: LicenseRequest,
  verdict: PoolVerdict,
): RuleBlock | undefined {
  const { rules } = pool
  if (rules === undefined || (verdict !== 'overMax' && verdict !== 'reservedForOthers')) return undefined
  // Report no blocking rule if the requester has borrowed a unit, or would share a unit that another user has borrowed.
  // The decision then depends on more than one rule, so it cannot be cached.
  if (pool.loans.has(asked.subject.user) || isLentToOther(ownSeat(pool, asked), asked)) return undefined
  const need = asked.unitsOf(pool) - unitsOfConsumer(pool, asked)
  const bounds = rules.match(asked.subject)
  if (verdict === 'overMax') {
    const bound = bounds.find(({ rule, used }) => rule.kind === 'max' && used + need > rule.amount!)
    return bound && { rules, bound, need }
  }
  return bounds.some(({ rule }) => rule.kind === 'reserve') ? undefined : { rules, bound: undefined, need }
}

/**
 * Returns true if the cached rule or reservation still blocks a waiting request. `judge` would then still refuse the
 * request, and not for lack of units.
 */
export function isStillBlocked(pool: Pool, { rules, bound, need }: RuleBlock): boolean {
  if (rules !== pool.rules) return false
  if (bound !== undefined) return bound.used + need > bound.rule.amount!
  const left = pool.inForce - pool.used
  return need <= left && need > left - rules.unfilled
}

/** Returns the number of units that the request's consumer already has in this pool. */
export function unitsOfConsumer(pool: Pool, asked: LicenseRequest): number {
  const seat = ownSeat(pool, asked)
  return seat === undefined || seat.state === 'resting' ? 0 : seat.units
}

/**
 * Returns the number of unused units that are reserved for other consumers. `bounds` are the rules that match the
 * requester, whose own reservations are left out.
 */
function reservedFor(pool: Pool, bounds: readonly CountedRule[]): number {
  let reserved = pool.rules!.unfilled
  if (reserved === 0) return 0
  for (const bound of bounds) reserved -= unfilledOf(bound)
  return reserved
}

/**
 * Returns the number of units that a lease could take from the pool now, within the limit for one host, the `max` rules
 * and the reservations for others.
 */
export function roomFor(pool: Pool, asked: Pick<LicenseRequest, 'subject'>): number {
  let room = pool.inForce - pool.used
  const { limitPerHost } = pool.spec
  if (limitPerHost > 0) room = Math.min(room, limitPerHost - (pool.hosts.get(asked.subject.host) ?? 0))
  if (pool.rules === undefined) return room
  const bounds = pool.rules.match(asked.subject)
  for (const { rule, used } of bounds) if (rule.kind === 'max') room = Math.min(room, rule.amount! - used)
  return Math.min(room, pool.inForce - pool.used - reservedFor(pool, bounds))
}

/** Returns the administrator's rule that caused this refusal, or undefined if no rule caused it. */
export function decidingRule(
  pool: Pool,
  asked: LicenseRequest,
  verdict: PoolVerdict,
): LicenseRule | undefined {
  const { rules } = pool
  if (rules === undefined) return undefined
  const bounds = [...rules.match(asked.subject)]
  if (verdict === 'excluded') return rules.exclusion(bounds)
  if (verdict === 'overMax') return overMax(bounds, asked.unitsOf(pool) - unitsOfConsumer(pool, asked))
  if (verdict !== 'reservedForOthers') return undefined
  return rules.bounds.find((bound) => unfilledOf(bound) > 0 && !bounds.includes(bound))?.rule
}

const NO_BOUNDS: readonly CountedRule[] = []
