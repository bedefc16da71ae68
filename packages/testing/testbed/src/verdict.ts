import type { Operation } from '@tranca/history-checker'
import type { AuditReport } from '@tranca/observe'

/** The results of all requests of a scenario. */
export interface ScenarioVerdict {
  readonly answered: number
  /** Unexpected refusals, lost sessions, and members that stopped by themselves. */
  readonly surprises: readonly string[]
  /** The comparison of all calls with the state of the cluster. */
  readonly audit: AuditReport
  /** Whether there is an order of effects that explains all answers. */
  readonly history: HistoryVerdict
}

export interface HistoryVerdict {
  readonly verdict: 'ok' | 'violation' | 'undecided'
  readonly operations: number
  /** The errors in words, or the objects whose check would take too long. */
  readonly findings: readonly string[]
}

/** A verdict with its operations. */
export interface Judgment {
  readonly verdict: ScenarioVerdict
  readonly operations: readonly Operation[]
}

export function holds({ surprises, audit, history }: ScenarioVerdict): boolean {
  return surprises.length === 0 && audit.ok && history.verdict === 'ok'
}
