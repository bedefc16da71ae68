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
 * The verdict on the services, and the worst finding.
 *
 * @param facts undefined: no member has answered
 */
export function assess(
  facts: Facts | undefined,
  findings: readonly Finding[] = facts ? diagnose(facts) : [],
): Assessment {
  return { verdict: verdictWith(facts, findings), worstFinding: worstOf(findings) }
}

/** An ERP's machine may reach only the leader, so the finding is that of the leader's last evaluation. */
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

/** The findings of each cause stand together. The head of a cause comes first, unless only another of them needs a person. */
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
