import { limits, withoutBlankEnds } from '@tranca/protocol'
import type { SequenceSpec } from '../sequence.ts'
import type { EmergencyNumber } from './journal.ts'
import { normalize, periodAt } from './number-form.ts'
import type { NumberReport } from './settle.ts'

/** One thing that a journal or a fallback says about a number. */
export interface Mention {
  readonly number: EmergencyNumber
  /** `last`: from `fallback.end`, which does not say what became of it. */
  readonly what: 'number' | 'rolledBack' | 'last'
  readonly atMs: number
  readonly spec?: SequenceSpec | undefined
}

interface Known {
  last: string
  /** How often each number was issued, less how often it was rolled back. */
  readonly uses: Map<string, number>
}

/** Tells the counters of all companies and branches apart, whatever their periods are. */
export function branchKey({ name, company, branch }: Omit<EmergencyNumber, 'value'>): string {
  return JSON.stringify([name, withoutBlankEnds(company), withoutBlankEnds(branch)])
}

/**
 * The reports about one company and branch, one for each period. A value that is no number of the sequence has a report of its
 * own, which comes first: it stops the counter.
 *
 * @param mentions those of the journals first
 * @param form undefined: nobody knows the sequence
 */
export function reportsOf(
  mentions: readonly Mention[],
  form: { readonly spec: SequenceSpec; readonly prefix: string | undefined } | undefined,
): NumberReport[] {
  const { name, company, branch } = mentions[0]!.number
  const periods = new Map<string, Known>()
  let misfit: string | undefined
  for (const { number, what, atMs } of mentions) {
    const given = String(number.value)
    const value = form && normalize(given, form.spec, form.prefix)
    if (form === undefined || value === undefined) {
      misfit = given
      continue
    }
    // A fallback that ignores periods means the counter for which a journal has the number.
    const isListed = what === 'last' && [...periods.values()].some(({ uses }) => uses.has(value))
    if (isListed && !number.period) continue
    const period = number.period || periodAt(form.spec, atMs)
    const known = periods.get(period) ?? { last: value, uses: new Map<string, number>() }
    periods.set(period, known)
    if (value > known.last) known.last = value
    if (what !== 'last') known.uses.set(value, (known.uses.get(value) ?? 0) + (what === 'number' ? 1 : -1))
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
