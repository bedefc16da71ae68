import { limits } from '@tranca/protocol'
import type { SequenceSpec } from '../numbers/sequence.ts'
import type { ResultOf } from '../operations.ts'
import type { Session } from '../session/session.ts'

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

/** Reports the emergency numbers of one counter to the cluster, so that the cluster never issues them. */
export async function settleNumbers(session: Session, report: NumberReport): Promise<Settled> {
  const { name, scope, spec, last, used, unused, isRecorded } = report
  const counter = { name, scope, last, isRecorded, ...(spec && { spec }) }
  const size = limits.emergencyNumbersMax
  const twice: string[] = []
  let isSettled = true
  for (let at = 0; at === 0 || at < Math.max(used.length, unused.length); at += size) {
    const page = { used: used.slice(at, at + size), unused: unused.slice(at, at + size) }
    const result = await session.request({ op: 'sequence.emergencyUse', ...counter, ...page })
    twice.push(...result.twice)
    isSettled &&= result.isSettled
  }
  return { twice, isSettled }
}
