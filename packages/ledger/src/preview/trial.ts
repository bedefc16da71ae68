import type { Licenses } from '../license/licenses.ts'
import type { Grant, Seat } from '../license/pool.ts'
import { Effects } from './effects.ts'
import { type Holders, signInOfGrant } from './holders.ts'
import { fillShare, keepSeat } from './kept-seats.ts'
import { scratchAt, type Terms } from './scratch.ts'
import { SignIns } from './sign-ins.ts'
import type { LicenseChange, Steps } from './types.ts'

export interface Trial {
  readonly terms: Terms
  readonly holders: Holders
  /** Undefined: everything stays as it is. */
  readonly change: LicenseChange | undefined
  readonly timeMs: number
  readonly namesMax: number
}

/**
 * What happens to today's holders if all sign in anew. If that moves some to another product, or a `max` refuses some,
 * also what happens while they stay signed in.
 */
export function* effectsOf(trial: Trial): Steps<Effects> {
  const { effects, hasMoved, staying } = yield* play(trial, false)
  if (hasMoved) yield* effects.merge((yield* play(trial, true)).effects)
  if (staying.size > 0) yield* effects.merge((yield* play(trial, true, staying)).effects)
  return effects
}

function* play(
  { terms, holders, change, timeMs, namesMax }: Trial,
  staysPut: boolean,
  staying: ReadonlySet<Grant> = new Set(),
): Steps<{ readonly effects: Effects; readonly hasMoved: boolean; readonly staying: ReadonlySet<Grant> }> {
  const state = yield* scratchAt(terms, change, timeMs)
  const { licenses } = state
  const effects = new Effects(namesMax)
  const areRulesNew = change?.op === 'license.rules'
  for (const kept of holders.kept) {
    keepSeat(state, kept, effects)
    yield
  }
  for (const pool of areRulesNew ? licenses.catalog.poolList : []) {
    licenses.seats.obeyRules(pool)
    yield
  }
  if (change?.op === 'site.delegate') yield* fillShare(state, change, effects)
  for (const grant of licenses.book.rules.length > 0 ? holders.grants : []) {
    checkLoss(licenses, grant, areRulesNew, terms.wallMs, effects)
    yield
  }
  const occupied = yield* occupy(licenses, staying)
  const signIns = new SignIns(state, effects)
  const grants = staying.size === 0 ? holders.grants : holders.grants.filter((grant) => !staying.has(grant))
  const hasMoved = yield* signIns.run({ ...holders, grants }, staysPut)
  for (const seat of occupied) {
    if (seat.isIdle) licenses.seats.release(seat)
    yield
  }
  if (staying.size > 0) yield* signIns.run({ ...holders, grants: [...staying], named: [], waiters: [] }, true)
  return { effects, hasMoved, staying: mayCrowdOut(licenses, signIns.overMax) ? signIns.overMax : new Set() }
}

/** Counts the units of these grants, whatever the rules say. */
function* occupy(licenses: Licenses, grants: ReadonlySet<Grant>): Steps<Seat[]> {
  const occupied: Seat[] = []
  for (const seat of new Set([...grants].flatMap(({ seat }) => seat ?? []))) {
    const pool = licenses.catalog.pools.get(seat.pool.id)!
    const { key, units } = seat.rowValue()
    if (key === undefined || !pool.seats.has(key))
      occupied.push(licenses.seats.newSeat(pool, key, licenses.subjectOf(seat.subject), units))
    yield
  }
  return occupied
}

/** Whether others could lack the units that these grants keep. */
function mayCrowdOut({ book, catalog }: Licenses, grants: ReadonlySet<Grant>): boolean {
  if (book.rules.filter(({ kind }) => kind === 'reserve' || kind === 'max').length > 1) return true
  const kept = new Map<string, number>()
  for (const { pool, units } of grants) kept.set(pool.id, (kept.get(pool.id) ?? 0) + units)
  return catalog.poolList.some(({ id, used, inForce }) => kept.has(id) && used + kept.get(id)! > inForce)
}

/** Only rules take a unit from its holder: new ones that exclude it, and an idle time. */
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
