import { byCause, urgencyOf } from '../causes.ts'
import { diagnose } from '../diagnose.ts'
import type { Facts } from '../facts.ts'
import type { Finding } from '../finding.ts'
import { parseDetail } from '../finding-detail.ts'
import type { ProbeResult } from '../probe/steps.ts'
import { urgency } from '../rules/worst.ts'
import type { Assessment, WorstFinding } from './types.ts'
import { verdictOfProbe, verdictWith } from './verdict.ts'

/**
 * Returns the verdict on whether numbers, locks and licenses work, together with the worst finding.
 *
 * @param facts undefined if no member has answered
 */
export function assess(
  facts: Facts | undefined,
  findings: readonly Finding[] = facts ? diagnose(facts) : [],
): Assessment {
  return { verdict: verdictWith(facts, findings), worstFinding: worstOf(findings) }
}

/**
 * Returns the verdict and the worst finding for the result of one probe. The finding comes from the leader's last
 * periodic health check, because an ERP's machine may reach only the leader.
 */
export function assessProbe(result: ProbeResult): Assessment {
  const { counter, worst } = result.health?.findings ?? {}
  return { verdict: verdictOfProbe(result), worstFinding: reportedFinding(counter ?? worst) }
}

export function reportedFinding(
  report: (WorstFinding & { readonly detail?: string | undefined }) | undefined,
): WorstFinding | undefined {
  if (report === undefined) return undefined
  const { detail, ...finding } = report
  return { ...finding, ...parseDetail(finding.code, detail) }
}

export function needsPerson(finding: Finding): boolean {
  return urgencyOf(finding) < urgency.warn
}

/**
 * Sorts findings by urgency, and keeps those with the same cause together. Within a cause, the main finding (`head`)
 * comes first, unless it needs no immediate action and another finding of that cause does.
 */
export function worstFirst<F extends Finding>(findings: readonly F[]): { finding: F; head: F }[] {
  return byCause(findings).flatMap(({ details, finding: head, implied }) =>
    [head, ...details, ...implied]
      .sort((one, other) => Number(needsPerson(other)) - Number(needsPerson(one)))
      .map((finding) => ({ finding, head })),
  )
}

function worstOf(findings: readonly Finding[]): WorstFinding | undefined {
  const worst = worstFirst(findings.filter((finding) => urgencyOf(finding) <= urgency.warn))[0]?.finding
  if (worst === undefined) return undefined
  const { code, platform, problem, values } = worst
  const severity = worst.severity === 'bad' ? 'bad' : 'warn'
  return {
    code,
    severity,
    needsPerson: needsPerson(worst),
    values,
    ...(problem && { problem }),
    ...(platform && { platform }),
  }
}
