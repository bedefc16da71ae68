import { limits, successor } from '@tranca/protocol'
import { RefusedError } from '../errors.ts'
import type { ResultOf } from '../operations.ts'
import type { Sequence, SequenceSpec } from '../sequence.ts'
import type { Session } from '../session.ts'

/** The report for the cluster about the numbers that one counter issued while the cluster was unreachable. */
export interface NumberReport {
  readonly name: string
  readonly scope: { readonly company: string; readonly branch: string; readonly period?: string }
  /** The definition of the sequence, in case the cluster does not have the sequence yet. */
  readonly spec?: SequenceSpec | undefined
  /** The largest emergency number of this counter that the reporting process has found, whichever process issued it. */
  readonly last: string
  /** The emergency numbers that are on documents, in ascending order. */
  readonly used: readonly string[]
  readonly unused: readonly string[]
  /** True if the reported numbers are rows of the table `tranca_numbers`, so that no other document can have them. */
  readonly isRecorded: boolean
}

export type Settled = ResultOf<'sequence.emergencyUse'>

/** The owner name for the requests that report emergency numbers. The cluster's lists show this name. */
const SETTLER = 'emergency'
const REASON = 'used, not a gap: issued in an emergency'
const ATTEMPTS_MAX = 3
const tooOld: ReadonlySet<string> = new Set(['levelTooLow', 'unknownOperation'])

/** Reports the emergency numbers of one counter to the cluster, so that the cluster never issues them. */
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

/**
 * Reports emergency numbers to a cluster below feature level 4, which has no `sequence.emergencyUse`. Makes the counter
 * jump past the numbers instead. The skipped numbers stay recorded as open gaps.
 */
async function settleByJumps(
  session: Session,
  { name, scope, spec, last, used }: NumberReport,
): Promise<Settled> {
  const sequence = session.owner(SETTLER).sequence(name, { ...scope, ...(spec && { spec }) })
  if (spec !== undefined) await sequence.define(spec)
  const before = await sequence.get()
  for (let value = last; ;) {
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
    if (value <= (before.last ?? '') && !(await preventReissue(session, sequence, value))) twice.push(value)
  }
  return { twice, isSettled: true }
}

/**
 * Makes sure that the cluster does not issue a number that was used in an emergency, in the case that the cluster's
 * counter had already passed that number. If the number is free after a rollback, it is declared a gap. If it is still
 * reserved, for example by a process that ended in the outage, it is confirmed.
 *
 * @returns false if the cluster has issued the number too, so that two documents may have it
 */
async function preventReissue(session: Session, sequence: Sequence, value: string): Promise<boolean> {
  // Retry after a refusal. Every process reports emergency numbers, so another process may have changed this number
  // first, and the next lookup shows the new state.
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
      if (!(error instanceof RefusedError) || look >= ATTEMPTS_MAX) throw error
    }
  }
}
