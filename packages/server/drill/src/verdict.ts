import { type DrillReport, failures, type Reason } from './report.ts'

/**
 * Returns the drill's verdict and its reasons, from the measurements and from `others`, the reasons that are already
 * known. A single reason that is listed in `failures` gives `failed`. Any other reason gives `undecided`.
 */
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
