// The exports of this file are only for the other packages of this project. They may change with any release.

export { countBetween, prefixOf } from '@tranca/protocol/internal'
export { valueIn } from '@tranca/protocol/internal/numbers'
export type { DetachedSession, NodeHealth } from './admin/admin.ts'
export { lockLeaseOver } from './admin/admin-lease.ts'
export {
  COMMAND_CLIENT,
  DEFAULT_NAMESPACE,
  namespacesInsteadOfDefault,
  SCRIPT_CLIENT,
} from './admin/default-namespace.ts'
export { collect, pagesOf, type Reader } from './admin/lists.ts'
export { type Dialect, dialects, sessionSqlOf } from './database/dialects.ts'
export { errorCodes } from './database/driver-errors.ts'
export { mistakeTexts } from './database/mistake-texts.ts'
export { tuning } from './database/tuning.ts'
export { findEmergency } from './emergency/emergency-file.ts'
export { Journal, markSettled, unsettledJournals } from './emergency/journal.ts'
export { LocalSeats } from './emergency/local-seats.ts'
export { Memory } from './emergency/memory.ts'
export { EmergencyMode } from './emergency/mode.ts'
export { settleUse } from './emergency/use.ts'
export { defaultLimits } from './limits.ts'
export { scopedName } from './locks/scoped-name.ts'
export { HOLDER_LOST } from './numbers/chain.ts'
export type { AnyRequest } from './operations.ts'
export { checkEncodable } from './operations.ts'
export { looseCode, type Spec } from './reconcile/cells.ts'
export {
  type Compared,
  type CounterState,
  compare,
  divider,
  type Gap,
  type Range,
} from './reconcile/compare.ts'
export { COMMIT_UNPROVEN, DOUBT_AGE_MS, hasLossSince, verdictOf } from './reconcile/doubts.ts'
export { ReconcileError } from './reconcile/error.ts'
export { endsOf, ListedRanges } from './reconcile/listed-range.ts'
export { copyOf, DOCUMENT_SIZE, documentsMax } from './reconcile/memory.ts'
export { reportDocumented } from './reconcile/missing-rows.ts'
export { type Differing, onDocumentsOf } from './reconcile/on-documents.ts'
export { hasDocument, type Pile, stateOf } from './reconcile/pile.ts'
export {
  ALL,
  beginningOf,
  clipped,
  END,
  joined,
  largest,
  OPEN_AT_START_MAX,
  overlap,
  rangesOf,
  single,
  sizeOf,
  without,
} from './reconcile/ranges.ts'
export { ClusterReader, type Counter, type Doubt, readEach } from './reconcile/read-cluster.ts'
export { type Database, hasLostCommits, readDatabases } from './reconcile/read-databases.ts'
export { earlierThan, openSorter } from './reconcile/reconcile.ts'
export type { Span } from './reconcile/record.ts'
export { type Author, attempt, CounterRepair, passing } from './reconcile/release.ts'
export { SeriesFilter } from './reconcile/series.ts'
export { type CounterDocuments, PERIOD, Sorter, scopeKey, textOf } from './reconcile/sorter.ts'
export { type Meaning, meanings, type NumberState, taxStatusOf } from './reconcile/states.ts'
export {
  DATABASE_BEHIND,
  type DocumentNumber,
  type ListPart,
  type OldDoubt,
  REPAIR_OWNER,
  type ReconcileOptions,
  type Requester,
  type Scope,
} from './reconcile/types.ts'
export { VoidedNumbers } from './reconcile/voided.ts'
export { systemClock } from './runtime/clock.ts'
export { systemRandom } from './runtime/random.ts'
export type { Caller } from './session/caller.ts'
export { endLostSession } from './session/lost-session-closer.ts'
export { needing } from './session/needing.ts'
export type { Principal } from './transport/ask.ts'
export { lastMarkOf } from './transport/last-mark.ts'
export type { Behalf } from './transport/link.ts'
export { tlsTransport } from './transport/tls-transport.ts'
export { defaultPort, parseAddress, tcpTransport } from './transport/transport.ts'
