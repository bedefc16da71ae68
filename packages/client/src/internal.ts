// The exports of this file are only for the other packages of this project. They may change with any release.

export { countBetween, prefixOf } from '@tranca/protocol/internal'
export { type Dialect, dialects, sessionSqlOf } from './database/dialects.ts'
export { errorCodes } from './database/driver-errors.ts'
export { mistakeTexts } from './database/mistake-texts.ts'
export { LocalSeats } from './emergency/local-seats.ts'
export { lastMarkOf } from './last-mark.ts'
export { collect, pagesOf, type Reader } from './lists.ts'
export { endLostSession } from './lost-session-closer.ts'
export { checkEncodable } from './operations.ts'
export { valueIn } from './reconcile/cells.ts'
export {
  type CounterName,
  listCountersOf,
  listNamespaces,
} from './reconcile/counter-keys.ts'
export { findSequence } from './reconcile/find-sequence.ts'
export { codesIn } from './reconcile/known-codes.ts'
export type { ListFit } from './reconcile/list-fit.ts'
export { copyOf, DOCUMENT_SIZE, documentsMax } from './reconcile/memory.ts'
export { type Database, hasLostCommits, readDatabases } from './reconcile/read-databases.ts'
export { reconcileIfFitting } from './reconcile/reconcile.ts'
export { passing } from './reconcile/release.ts'
export { SequenceNames } from './reconcile/removed.ts'
export { applySettlement } from './reconcile/settle/apply.ts'
export { applyToCounter } from './reconcile/settle/apply-counter.ts'
export { hasRows } from './reconcile/settle/check-list.ts'
export { readDocuments } from './reconcile/settle/documents.ts'
export { whenIdle } from './reconcile/settle/evidence.ts'
export { gatherFacts } from './reconcile/settle/gather.ts'
export { namespacesInUse } from './reconcile/settle/in-use.ts'
export { invoiceCounters } from './reconcile/settle/invoice-counters.ts'
export { planSettlement, planTables } from './reconcile/settle/plan.ts'
export { fitOfPlan } from './reconcile/settle/plan-fit.ts'
export { UNATTENDED } from './reconcile/settle/plan-last.ts'
export { countersIn, type NumberTables, type Remaining, withTables } from './reconcile/settle/table-files.ts'
export type {
  Answers,
  Line,
  Question,
  SettlementFacts,
  SettlementPlan,
  SortedDocuments,
  Step,
} from './reconcile/settle/types.ts'
export { gatherWhenCounted } from './reconcile/settle/when-counted.ts'
export { DATABASE_BEHIND, type Requester } from './reconcile/types.ts'
