export { applySettlement } from './apply.ts'
export { applyToCounter } from './apply-counter.ts'
export { hasRows } from './check-list.ts'
export {
  type CounterName,
  listCountersOf,
  listNamespaces,
} from './counter-keys.ts'
export { readDocuments } from './documents.ts'
export { whenIdle } from './evidence.ts'
export { findSequence } from './find-sequence.ts'
export { gatherFacts } from './gather.ts'
export { namespacesInUse } from './in-use.ts'
export { invoiceCounters } from './invoice-counters.ts'
export { knownCounters } from './known-counters.ts'
export { planSettlement, planTables } from './plan.ts'
export { SequenceNames } from './removed.ts'
export { countersIn, type NumberTables, type Remaining, withTables } from './table-files.ts'
export type {
  Answers,
  Line,
  Question,
  SettlementFacts,
  SettlementPlan,
  SortedDocuments,
  Step,
} from './types.ts'
export { gatherWhenCounted } from './when-counted.ts'
