import type { Licenses } from '../license/licenses.ts'
import type { Grant } from '../license/pool.ts'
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
 * What happens to today's holders if all sign in anew. If that moves some to another product, also what happens while they
 * stay signed in.
 */
export function* effectsOf(trial: Trial): Steps<Effects> {
  const { effects, hasMoved } = yield* play(trial, false)
  if (hasMoved) yield* effects.merge((yield* play(trial, true)).effects)
  return effects
}

function* play(
  { terms, holders, change, timeMs, namesMax }: Trial,
  staysPut: boolean,
): Steps<{ readonly effects: Effects; readonly hasMoved: boolean }> {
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
  return { effects, hasMoved: yield* new SignIns(state, effects).run(holders, staysPut) }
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
