/**
 * Checks whether the answers of a cluster were correct. It has a record of all calls, the state of the cluster before
 * and after them, an audit that compares both, and a translation for the history checker. Drills, the demonstration and
 * measurements use it.
 *
 * ```ts
 * const before = await collectState({ addresses, namespace })
 * const recorder = new Recorder({ ... }) // all calls of clients go through it
 * const after = await collectState({ addresses, namespace })
 * const report = audit({ history: recorder, before, after, surprises: [] })
 * for (const { rule, found } of report.verdicts) console.log(rule, found === 0 ? 'ok' : 'BROKEN')
 * ```
 */
export { type AuditReport, audit, outcomeOf } from './audit/audit.ts'
export { collectState, untilExpired } from './audit/collect.ts'
export { counted, rules } from './audit/finding.ts'
export { auditOrderOfEffects } from './audit/linearizable.ts'
export { type ClusterState, type LicenseState, type SequenceState, sequenceKey } from './audit/state.ts'
export { rankOf, valueAt } from './numeral.ts'
export { type Call, type Client, doneAs, type History, nameOf } from './record/history.ts'
export { latencies, quantile } from './record/latency.ts'
export { observedOperations } from './record/observed.ts'
export type {
  AnyRequest,
  LockMode,
  OperationName,
  RequestOf,
  ResultOf,
  Scope,
  SequenceSpec,
} from './record/operation.ts'
export { type Classify, ClientGoneError, type Performer, Recorder } from './record/recorder.ts'
export { longestSilences } from './record/silence.ts'
export { operationsOf } from './words/operations.ts'
export { type Seen, type SeenCall, seenIn } from './words/seen.ts'
