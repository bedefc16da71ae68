/**
 * The client library for the sessions, locks, licenses, semaphores, code reservations and sequences of a Tranca
 * cluster. It handles failovers itself. A program starts by creating a {@link Connector}.
 *
 * A failed request throws a {@link TrancaError} with a stable `code`. For a refusal by the cluster, the code is the
 * cause (`held`, `timeout`, `deadlock`, ...). The client's own codes include `sessionLost`, `aborted`, `deadline`,
 * `closed`, `outstandingExceeded`, `invalid`, `unreachable`, `outcomeUnknown`, `badAnswer` and `compacted`.
 */

import './runtime/disposal.ts'

export type { Cause } from '@tranca/protocol'
export {
  Admin,
  type AdminOperationName,
  type AdminOptions,
  type NodeReport,
  type NodeStatus,
} from './admin/admin.ts'
export type { Watch, WatchOptions } from './admin/watch.ts'
export type { AllHeld, Bundle, BundlePart, HeldOf } from './bundle.ts'
export { connect, openAdmin, openSession, withSession } from './connect.ts'
export { Connector, type ConnectorEvents, type ConnectorOptions } from './connector.ts'
export type { Adapter } from './database/adapter.ts'
export { checkDatabase } from './database/check.ts'
export type { DrawOptions } from './database/named-sequence.ts'
export type {
  Draw,
  DrawnNumber,
  DrawnNumbers,
  Draws,
  Numbers,
  NumbersOptions,
  SettleOptions,
} from './database/numbers.ts'
export type { Settlement } from './database/settle.ts'
export type { Query } from './database/sql.ts'
export { drawInTypeOrm, drawManyInTypeOrm, type TypeOrmHandle } from './database/typeorm.ts'
export type * from './doubles.ts'
export type { EmergencyEvents, EmergencyOptions } from './emergency/emergency.ts'
export type { EmergencyDatabaseOptions } from './emergency/emergency-database.ts'
export type { EmergencyNumber } from './emergency/journal.ts'
export { type EmptyNamespaceOptions, emptyNamespace, type TestNamespace } from './empty-namespace.ts'
export {
  AbortedError,
  BadAnswerError,
  ClosedError,
  ConnectionError,
  DeadlineError,
  type Detail,
  InvalidRequestError,
  type LossReason,
  OutcomeUnknownError,
  QueueFullError,
  RefusedError,
  SessionLostError,
  TrancaError,
  WatchCompactedError,
} from './errors.ts'
export type { Held } from './holding/held.ts'
export type { HeldLossReason } from './holding/loss.ts'
export { type ErrorDetails, type Holder, isTrancaError, type KnownError } from './known-errors.ts'
export type { Borrowed, BorrowOptions } from './licenses/borrow.ts'
export { type Cores, countCores, processorFeature } from './licenses/cores.ts'
export type {
  Grant,
  GrantStatus,
  Lease,
  LeaseUse,
  LicenseAbout,
  LicenseFor,
  LicenseOptions,
  Returned,
  Wanted,
} from './licenses/license.ts'
export type { Seat, SeatGrant, SeatOptions } from './licenses/seat.ts'
export type { SeatInUse, SeatsOptions } from './licenses/seats-in-use.ts'
export type { Limits } from './limits.ts'
export type { Code } from './locks/code.ts'
export type { BlockOptions, Lock, LockOptions, TaskLock, WithLockOptions } from './locks/lock.ts'
export type { AcquireLeaseOptions, LockLease, LockLeaseOptions } from './locks/lock-lease.ts'
export type { NameScope } from './locks/scoped-name.ts'
export type { AcquireOptions, Permits, Semaphore } from './locks/semaphore.ts'
export type { LeaseHolder, UserLease, UserLeaseOptions } from './locks/user-lease.ts'
export {
  type EverydayConnector,
  type EverydayNumbers,
  MemoryConnector,
  type MemoryConnectorOptions,
} from './memory/memory-connector.ts'
export type { ChainOptions } from './numbers/chain.ts'
export type {
  NumberInDoubt,
  Reservation,
  Sequence,
  SequenceNumber,
  SequenceOptions,
  SequenceSpec,
  SequenceTerms,
} from './numbers/sequence.ts'
export type { OperationName, RequestOf, ResultOf } from './operations.ts'
export type { ConnectOptions, SessionOptions } from './options.ts'
export { Owner } from './owner.ts'
export * from './reconcile/index.ts'
export type { Clock, Timer } from './runtime/clock.ts'
export type { Random } from './runtime/random.ts'
export type { CallOptions } from './session/caller.ts'
export type { Session } from './session/session.ts'
export type { SessionEvents, SessionStatus, Taken } from './session/session-events.ts'
export type { Tracer } from './session/tracing.ts'
export type { LeaderHint } from './transport/link.ts'
export type { TlsOptions } from './transport/tls-transport.ts'
export type { Transport, Wire, WireHandlers } from './transport/transport.ts'
