import type { History } from '../record/history.ts'
import { auditAnswers, auditLeftovers, auditSessions, auditSurprises } from './answers.ts'
import { auditContinuity } from './continuity.ts'
import { auditFast } from './fast.ts'
import type { RuleVerdict } from './finding.ts'
import { auditGapless } from './gapless.ts'
import { auditGrants } from './grants.ts'
import { holdingsOf } from './holding.ts'
import { licensingOf } from './licensing.ts'
import { auditCodes, auditKept, auditLocks, auditTokens } from './locks.ts'
import { auditRefusals } from './refusals.ts'
import type { ClusterState } from './state.ts'
import { auditUnits } from './units.ts'

export interface Evidence {
  readonly history: History
  /** The state of the cluster before the run and after it. */
  readonly before: ClusterState
  readonly after: ClusterState
  /** Its state after an earlier run, if there was one. */
  readonly earlier?: ClusterState | undefined
  /** Refusals that the workload does not expect, and other things that must not happen. */
  readonly surprises?: readonly string[]
}

export interface AuditReport {
  /** Every rule holds. */
  readonly ok: boolean
  readonly verdicts: readonly RuleVerdict[]
}

/** Compares the answers that clients got with the state of the cluster, rule by rule. */
export function audit({ history, before, after, earlier, surprises = [] }: Evidence): AuditReport {
  const { calls } = history
  const numbers = { calls, before: before.sequences, after: after.sequences }
  const gapless = auditGapless(numbers)
  const fast = auditFast(numbers)
  const holdings = holdingsOf(calls)
  const licensing = licensingOf(calls)
  const verdicts = [
    join(gapless.twice, fast.twice),
    join(gapless.explained, fast.explained),
    auditLocks(holdings),
    auditCodes(holdings),
    auditKept(holdings),
    auditTokens(holdings),
    auditUnits(licensing, before.licenses, after.licenses),
    auditGrants(licensing, before.licenses, after.licenses),
    auditRefusals(calls),
    auditAnswers(history),
    auditSessions(history),
    auditLeftovers(history, after),
    auditSurprises(history, surprises),
    join(auditContinuity(earlier ?? before, before), auditContinuity(before, after)),
  ]
  return { ok: outcomeOf(verdicts) === 'ok', verdicts }
}

/** A broken rule counts more than one that is not decided. */
export function outcomeOf(verdicts: readonly RuleVerdict[]): 'ok' | 'broken' | 'undecided' {
  if (verdicts.some(({ found }) => found > 0)) return 'broken'
  return verdicts.some(({ undecided }) => undecided !== undefined) ? 'undecided' : 'ok'
}

/** Joins two results of the same rule. */
function join(a: RuleVerdict, b: RuleVerdict): RuleVerdict {
  return {
    rule: a.rule,
    checked: a.checked === b.checked ? a.checked : `${a.checked}; ${b.checked}`,
    findings: [...a.findings, ...b.findings],
    found: a.found + b.found,
  }
}
