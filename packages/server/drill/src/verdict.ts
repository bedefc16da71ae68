import { limits } from './limits.ts'
import { type AddressSilence, type DrillReport, failures, type Reason } from './report.ts'

/** The measurements and the final state of the cluster from which the verdict follows. */
export interface Evidence
  extends Pick<
    DrillReport,
    'addressSilences' | 'answers' | 'lost' | 'maxSilenceMs' | 'mode' | 'silences' | 'twice' | 'unsent'
  > {
  readonly longestSuspensionMs: number
  /** The leader at the end of the drill, if it lacks a required hardlock. */
  readonly leaderWithoutHardlock: string | undefined
  /** The names of the members that are worse off than when the drill began. */
  readonly damage: Readonly<Record<'away' | 'withoutHardlock' | 'drained', readonly string[]>>
  /** True if the drill has waited in vain for the cluster to recover from one of its own trials. */
  readonly hasGivenUp: boolean
}

/**
 * Returns the drill's verdict and its reasons, from the evidence and from `others`, the reasons that are already known.
 * A single reason that is listed in `failures` gives `failed`. Any other reason gives `undecided`.
 */
export function judge(
  evidence: Evidence,
  others: readonly Reason[],
): Pick<DrillReport, 'verdict' | 'reasons'> {
  const { addressSilences, answers, damage, maxSilenceMs, silences, unsent } = evidence
  const reasons: Reason[] = []
  const add = (code: Reason['code'], names: readonly string[]) => {
    if (names.length > 0) reasons.push({ code, detail: [...new Set(names)].join(', ') })
  }
  const addressesOf = (isMeant: (one: AddressSilence) => boolean) =>
    addressSilences.filter(isMeant).map(({ address }) => address)
  if (evidence.lost > 0) reasons.push({ code: 'lost' })
  if (evidence.twice > 0) reasons.push({ code: 'twice' })
  if (silences.some(({ lengthMs }) => lengthMs > maxSilenceMs)) reasons.push({ code: 'silenceTooLong' })
  add(
    'addressDead',
    addressesOf(({ isDead }) => isDead),
  )
  add(
    'addressTooLong',
    addressesOf(({ isDead, lengthMs }) => !isDead && lengthMs > maxSilenceMs),
  )
  const leaders = silences.flatMap(({ hardlock, newLeader }) => (hardlock === 'notProved' && newLeader) || [])
  if (evidence.leaderWithoutHardlock !== undefined) leaders.push(evidence.leaderWithoutHardlock)
  add('noHardlock', leaders)
  add(evidence.hasGivenUp ? 'notBack' : 'stillAway', damage.away)
  add(
    'hardlockLost',
    damage.withoutHardlock.filter((name) => !leaders.includes(name)),
  )
  add('stillDrained', damage.drained)
  if (evidence.mode !== 'capacity' && answers < (answers + unsent) * limits.keptUpShare)
    reasons.push({ code: 'rateNotKept' })
  // The longest silence may have continued for as long as the drill's process did not run.
  const longestMs = Math.max(0, ...[...silences, ...addressSilences].map(({ lengthMs }) => lengthMs))
  if (longestMs <= maxSilenceMs && longestMs + evidence.longestSuspensionMs > maxSilenceMs)
    reasons.push({ code: 'suspended' })
  // True if a missing member or hardlock already explains why the cluster did not become healthy.
  const isExplained = damage.away.length + damage.withoutHardlock.length > 0
  reasons.push(...others.filter(({ code }) => !(code === 'notHealthy' && isExplained)))
  const hasFailed = reasons.some(({ code }) => failures.some((failure) => failure === code))
  return { verdict: hasFailed ? 'failed' : reasons.length > 0 ? 'undecided' : 'passed', reasons }
}
