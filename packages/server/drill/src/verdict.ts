import { type DrillReport, failures, type Reason } from './report.ts'

/** Decides a drill by its figures, and by the other reasons against it. A failure outweighs every doubt. */
export function judge(
  { lost, twice, silences, maxSilenceMs }: Pick<DrillReport, 'lost' | 'twice' | 'silences' | 'maxSilenceMs'>,
  others: readonly Reason[],
): Pick<DrillReport, 'verdict' | 'reasons'> {
  const reasons: Reason[] = []
  if (lost > 0) reasons.push({ code: 'lost' })
  if (twice > 0) reasons.push({ code: 'twice' })
  if (silences.some(({ lengthMs }) => lengthMs > maxSilenceMs)) reasons.push({ code: 'silenceTooLong' })
  reasons.push(...others)
  const hasFailed = reasons.some(({ code }) => failures.some((failure) => failure === code))
  return { verdict: hasFailed ? 'failed' : reasons.length > 0 ? 'undecided' : 'passed', reasons }
}
