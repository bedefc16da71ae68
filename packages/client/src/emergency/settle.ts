import { limits, successor } from '@tranca/protocol'
import { RefusedError } from '../errors.ts'
import type { ResultOf } from '../operations.ts'
import type { Sequence, SequenceSpec } from '../sequence.ts'
import type { Session } from '../session.ts'

/** What is known about the numbers of one counter that were issued without the cluster. */
export interface NumberReport {
  readonly name: string
  readonly scope: { readonly company: string; readonly branch: string; readonly period?: string }
  /** For a sequence that the cluster does not know yet. */
  readonly spec?: SequenceSpec | undefined
  /** The largest number that any process has issued. */
  readonly last: string
  /** In ascending order. */
  readonly used: readonly string[]
  readonly unused: readonly string[]
  /** The table `tranca_numbers` has them. */
  readonly isRecorded: boolean
}

export type Settled = ResultOf<'sequence.emergencyUse'>

/** Who settles, as lists of the cluster show it. */
const SETTLER = 'emergency'
const REASON = 'used, not a gap: issued in an emergency'
const LOOKS_MAX = 3
const tooOld: ReadonlySet<string> = new Set(['levelTooLow', 'unknownOperation'])

/** Makes sure that the cluster never issues these numbers. */
export async function settleNumbers(session: Session, report: NumberReport): Promise<Settled> {
  const { name, scope, spec, last, used, unused, isRecorded } = report
  const counter = { name, scope, last, isRecorded, ...(spec && { spec }) }
  const size = limits.emergencyNumbersMax
  const twice: string[] = []
  let isSettled = true
  try {
    for (let at = 0; at === 0 || at < Math.max(used.length, unused.length); at += size) {
      const page = { used: used.slice(at, at + size), unused: unused.slice(at, at + size) }
      const result = await session.request({ op: 'sequence.emergencyUse', ...counter, ...page })
      twice.push(...result.twice)
      isSettled &&= result.isSettled
    }
  } catch (error) {
    if (!(error instanceof RefusedError && tooOld.has(error.code))) throw error
    return settleByJumps(session, report)
  }
  return { twice, isSettled }
}

/** A cluster before feature level 4 knows only jumps. Their records stay open gaps. */
async function settleByJumps(
  session: Session,
  { name, scope, spec, last, used }: NumberReport,
): Promise<Settled> {
  const sequence = session.owner(SETTLER).sequence(name, { ...scope, ...(spec && { spec }) })
  if (spec !== undefined) await sequence.define(spec)
  const before = await sequence.get()
  for (let value = last; ; ) {
    try {
      await sequence.ensureAtLeast(value, REASON)
      if (value === last) break
      value = last
    } catch (error) {
      if (!(error instanceof RefusedError) || error.code !== 'jumpTooFar') throw error
      const { last: from, max } = error.detail as { last: string; max: number }
      if (max < 1) throw error
      value = from
      for (let step = 0; step < max; step += 1) value = successor(value, before.spec.digits)!
    }
  }
  const twice: string[] = []
  for (const value of used) {
    if (value <= (before.last ?? '') && !(await takeAway(session, sequence, value))) twice.push(value)
  }
  return { twice, isSettled: true }
}

/**
 * The number may have come back to the cluster, or belong to a process that the outage has ended.
 *
 * @returns false if the cluster has issued it: then two documents may have it
 */
async function takeAway(session: Session, sequence: Sequence, value: string): Promise<boolean> {
  // Every process settles, so another one may be quicker: then the next look sees what it did.
  for (let look = 1; ; look += 1) {
    const { state, name, scope, id, owner } = await sequence.lookup(value)
    if (state === 'gap') return true
    if (state === 'confirmed' || state === 'issued') return owner === SETTLER
    try {
      if (state === 'free') await sequence.gap(value, value, REASON)
      else {
        const number = { owner: SETTLER, name, scope, value, ...(id !== undefined && { id }) }
        await session.request({ op: 'sequence.confirm', ...number })
      }
      return true
    } catch (error) {
      if (!(error instanceof RefusedError) || look >= LOOKS_MAX) throw error
    }
  }
}
