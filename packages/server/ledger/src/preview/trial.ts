import type { Grant } from '../license/grant.ts'
import type { Licenses } from '../license/licenses.ts'
import type { Seat } from '../license/seat.ts'
import type { State } from '../state.ts'
import { Effects } from './effects.ts'
import { type Holders, signInOfGrant } from './holders.ts'
import { fillShare, keepSeat } from './kept-seats.ts'
import { type ScratchInput, scratchAt } from './scratch.ts'
import { isLimit, type SignInOrder, SignIns } from './sign-ins.ts'
import type { LicenseChange, Steps } from './types.ts'

export interface Trial {
  readonly terms: ScratchInput
  readonly holders: Holders
  /** The license change to simulate, or undefined to simulate the current keys, rules and sites. */
  readonly change: LicenseChange | undefined
  readonly timeMs: number
  readonly namesMax: number
}

/**
 * The further orders of sign-ins to simulate if `reserve` rules, `max` rules or per-host limits exist. The order then
 * decides which holder gets which product, and which reserved units are used.
 */
const ORDERS_UNDER_LIMITS: readonly SignInOrder[] = [
  { ruled: 'last', isOneByOne: true },
  { ruled: 'first', isOneByOne: true },
  { ruled: 'last' },
  { ruled: 'first' },
]

/**
 * Returns the effects on the current license holders if all of them sign in again, in the orders that are worst for
 * them.
 */
export function* effectsOf(trial: Trial): Steps<Effects> {
  const { effects, hasMoved, hasLimits } = yield* simulateOrder(trial, {})
  const orders = [...(hasMoved ? [{ staysPut: true }] : []), ...(hasLimits ? ORDERS_UNDER_LIMITS : [])]
  for (const order of orders) yield* effects.merge((yield* simulateOrder(trial, order)).effects)
  if (hasLimits) yield* addFirstComers(trial, effects)
  return effects
}

/**
 * Records the license holders that would be refused if they were the first to sign out and in again, while all others
 * keep their units.
 */
function* addFirstComers({ terms, holders, change, timeMs }: Trial, effects: Effects): Steps {
  const state = yield* scratchAt(terms, change, timeMs)
  const { licenses } = state
  yield* keepSeats(state, holders, change, new Effects(0))
  const occupied = yield* occupy(licenses, holders, effects)
  const signIns = new SignIns(state, effects)
  for (const grant of holders.grants) {
    yield
    const [holder, seat] = [signInOfGrant(grant), grant.seat && occupied.get(grant.seat)]
    if (seat === undefined || effects.mayRefuse(holder)) continue
    licenses.seats.release(seat)
    signIns.tryFirst(holder)
    occupied.set(grant.seat!, licenses.seats.newSeat(seat.pool, seat.key, seat.subject, seat.units))
  }
}

function* simulateOrder(
  { terms, holders, change, timeMs, namesMax }: Trial,
  order: SignInOrder,
): Steps<{ readonly effects: Effects; readonly hasMoved: boolean; readonly hasLimits: boolean }> {
  const state = yield* scratchAt(terms, change, timeMs)
  const { licenses } = state
  const effects = new Effects(namesMax)
  const areRulesNew = change?.op === 'license.rules'
  yield* keepSeats(state, holders, change, effects)
  for (const grant of licenses.book.rules.length > 0 ? holders.grants : []) {
    checkLoss(licenses, grant, areRulesNew, terms.wallMs, effects)
    yield
  }
  const hasMoved = yield* new SignIns(state, effects).run(holders, order, function* () {
    const occupied = order.isOneByOne ? yield* occupy(licenses, holders, effects) : new Map<Seat, Seat>()
    return ({ seat: real }) => {
      const seat = real && occupied.get(real)
      if (seat?.isIdle && occupied.delete(real!)) licenses.seats.release(seat)
    }
  })
  const hasLimits =
    licenses.book.rules.some(isLimit) || licenses.catalog.poolList.some(({ spec }) => spec.limitPerHost > 0)
  return { effects, hasMoved, hasLimits }
}

/**
 * Copies into the preview's temporary ledger the license units that stay in use while their users are signed out. These
 * units are borrowed, assigned to a named user, lent to a site, or still kept for their last user (lingering).
 */
function* keepSeats(
  state: State,
  holders: Holders,
  change: LicenseChange | undefined,
  effects: Effects,
): Steps {
  const { licenses } = state
  for (const kept of holders.kept) {
    keepSeat(state, kept, effects)
    yield
  }
  for (const pool of change?.op === 'license.rules' ? licenses.catalog.poolList : []) {
    licenses.seats.obeyRules(pool)
    yield
  }
  if (change?.op === 'site.delegate') yield* fillShare(state, change, effects)
}

/**
 * Occupies, in the preview's temporary ledger, the units of all grants that the change does not end, even beyond the
 * new limits. Returns a map from each real seat (the units of one consumer) to its copy.
 */
function* occupy(licenses: Licenses, { grants, kept }: Holders, effects: Effects): Steps<Map<Seat, Seat>> {
  const occupied = new Map<Seat, Seat>()
  const ended = new Set(effects.ended)
  const counted = new Set(kept.map(({ seat }) => seat))
  for (const { seat, order } of grants) {
    yield
    const pool = seat && licenses.catalog.pools.get(seat.pool.id)
    if (seat === undefined || pool === undefined || ended.has(order) || counted.has(seat)) continue
    counted.add(seat)
    const { key, subject, units } = seat
    if (key === undefined || !pool.seats.has(key))
      occupied.set(seat, licenses.seats.newSeat(pool, key, licenses.subjectOf(subject), units))
  }
  return occupied
}

/**
 * Records whether a holder would lose the license unit that it has. In a preview, only rules take a unit away: a new
 * rule that excludes the holder, or an `idle` rule.
 */
function checkLoss(
  { catalog, grants }: Licenses,
  grant: Grant,
  areRulesNew: boolean,
  nowMs: number,
  effects: Effects,
): void {
  const { subject, units } = grant
  const pool = catalog.pools.get(grant.pool.id)
  if (pool?.rules === undefined) return
  const { rules } = pool
  const { id: product, name } = pool.spec
  const rule = areRulesNew ? rules.exclusion(rules.match(subject)) : undefined
  if (rule !== undefined) {
    effects.add('loses', { cause: 'excluded', product, name, rule }, signInOfGrant(grant), units)
    effects.ended.push(grant.order)
    return
  }
  const idleMs = grants.idleOf({ pool, subject, idleMs: 0 })
  if (idleMs === 0 || (grant.activeMs !== undefined && nowMs - grant.activeMs <= idleMs)) return
  const idle = rules.match(subject).find(({ rule }) => rule.kind === 'idle' && rule.ms === idleMs)!
  effects.add('idle', { cause: 'idle', product, name, rule: idle.rule }, signInOfGrant(grant), units)
}
