import { limits, withoutBlankEnds } from '@tranca/protocol'
import type { SequenceSpec } from '../numbers/sequence.ts'
import type { EmergencyNumber } from './journal.ts'
import { normalize, periodAt } from './number-form.ts'
import type { NumberReport } from './settle.ts'

/** One line of a journal file about a number that was issued in an emergency. */
export interface NumberRecord {
  readonly number: EmergencyNumber
  /** The kind of record: the number was issued (`number`), or was rolled back (`rolledBack`). */
  readonly what: 'number' | 'rolledBack'
  readonly atMs: number
  readonly spec?: SequenceSpec | undefined
}

interface PeriodNumbers {
  last: string
  /** For each number, how often it was issued minus how often it was rolled back. */
  readonly uses: Map<string, number>
}

/** Returns a map key for a sequence, company and branch. The key is the same for all periods. */
export function branchKey({ name, company, branch }: Omit<EmergencyNumber, 'value'>): string {
  return JSON.stringify([name, withoutBlankEnds(company), withoutBlankEnds(branch)])
}

/**
 * Builds the reports for the cluster about the emergency numbers of one sequence, company and branch, one report for
 * each period. A value that does not fit the sequence gets a separate report, which comes first and makes the cluster
 * stop the counter.
 *
 * @param mentions the records of the numbers
 * @param form the sequence's definition and prefix, or undefined if the definition is unknown
 */
export function reportsOf(
  mentions: readonly NumberRecord[],
  form: { readonly spec: SequenceSpec; readonly prefix: string | undefined } | undefined,
): NumberReport[] {
  const { name, company, branch } = mentions[0]!.number
  const periods = new Map<string, PeriodNumbers>()
  let misfit: string | undefined
  for (const { number, what, atMs } of mentions) {
    const given = String(number.value)
    const value = form && normalize(given, form.spec, form.prefix)
    if (form === undefined || value === undefined) {
      misfit = given
      continue
    }
    const period = number.period || periodAt(form.spec, atMs)
    const known = periods.getOrInsert(period, { last: value, uses: new Map<string, number>() })
    if (value > known.last) known.last = value
    known.uses.set(value, (known.uses.get(value) ?? 0) + (what === 'number' ? 1 : -1))
  }
  const reports = [...periods].map(([period, { last, uses }]): NumberReport => {
    const values = [...uses.keys()].sort()
    const used = values.filter((value) => uses.get(value)! > 0)
    const unused = values.filter((value) => uses.get(value)! <= 0)
    return { name, scope: { company, branch, period }, last, used, unused, isRecorded: false }
  })
  if (misfit === undefined) return reports
  const last = misfit.replace(/[^ -~]/g, '?').slice(0, limits.valueSizeMax)
  return [{ name, scope: { company, branch }, last, used: [], unused: [], isRecorded: false }, ...reports]
}
