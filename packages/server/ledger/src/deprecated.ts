/**
 * The type names that the first release exported, when the ledger had its own types for requests and answers.
 *
 * @deprecated Use `RequestOf` and `ResultOf` of `@tranca/protocol`, and `Ledger#applyDuty`.
 * @module
 */

import type {
  CommandName,
  DutyRequest,
  FormerName,
  InternalName,
  InternalRequest,
  ReadName,
  ReadRequest,
  RequestOf,
  ResultOf,
} from '@tranca/protocol'
import type { ClientCommand } from './entry.ts'
import type { LedgerEvent } from './events.ts'
import type { ProductSpec } from './license/product-spec.ts'
import type { ValidityRow } from './license/row-shapes.ts'
import type { MemberRow } from './member/tables.ts'
import type { Refusal } from './result.ts'

export type {
  BundlePart,
  DenialView,
  Digits,
  GapRecord,
  GrantStatus,
  Holder,
  Installation,
  KeyView,
  LicenseHolder,
  LicenseRule,
  LicenseTried,
  LockMode,
  MemberMark,
  QueueEntry,
  ResetPeriod,
  RuleKind,
  Scope,
  SequenceSpec,
} from './contract.ts'

type Request<N extends CommandName | ReadName | FormerName> = N extends FormerName
  ? { op: N } & Omit<RequestOf<N>, 'op'>
  : RequestOf<N>
type Internal<N extends InternalName> = Extract<InternalRequest, { op: N }>

export type SessionOpen = Request<'session.open'>
export type SessionResume = Request<'session.resume'>
export type SessionClose = Request<'session.close'>
export type OwnerRelease = Request<'owner.release'>
export type RequestCancel = Request<'request.cancel'>
export type LockAcquire = Request<'lock.acquire'>
export type LockRelease = Request<'lock.release'>
export type CodeReserve = Request<'code.reserve'>
export type CodeRelease = Request<'code.release'>
export type CodeReleaseAll = Request<'code.releaseAll'>
export type SemaphoreSet = Request<'semaphore.set'>
export type SemaphoreDelete = Request<'semaphore.delete'>
export type SemaphoreAcquire = Request<'semaphore.acquire'>
export type SemaphoreRelease = Request<'semaphore.release'>
export type SequenceDefine = Request<'sequence.define'>
export type SequenceNext = Request<'sequence.next'>
export type SequenceReserve = Request<'sequence.reserve'>
export type SequenceConfirm = Request<'sequence.confirm'>
export type SequenceRollback = Request<'sequence.rollback'>
export type SequenceEnsureAtLeast = Request<'sequence.ensureAtLeast'>
export type SequenceSet = Request<'sequence.set'>
export type SequenceGap = Request<'sequence.gap'>
export type Bundle = Request<'bundle'>
export type LicenseCheckout = Request<'license.checkout'>
export type LicenseCheckin = Request<'license.checkin'>
export type LicenseRenew = Request<'license.renew'>
export type LicenseMetric = Request<'license.metric'>
export type LicensePool = Request<'license.pool'>
export type LicensePoolTake = Request<'license.poolTake'>
export type LicensePoolGive = Request<'license.poolGive'>
export type LicenseAssign = Request<'license.assign'>
export type LicenseUnassign = Request<'license.unassign'>
export type LicenseForceRelease = Request<'license.forceRelease'>
export type LicenseBorrow = Request<'license.borrow'>
export type LicenseReturnBorrowed = Request<'license.returnBorrowed'>
export type LicenseRules = Request<'license.rules'>
export type LockGet = Request<'lock.get'>
export type LockList = Request<'lock.list'>
export type CodeList = Request<'code.list'>
export type SemaphoreGet = Request<'semaphore.get'>
export type SemaphoreList = Request<'semaphore.list'>
export type SequenceGet = Request<'sequence.get'>
export type SequenceList = Request<'sequence.list'>
export type SequenceGaps = Request<'sequence.gaps'>
export type SessionList = Request<'session.list'>
export type SessionGet = Request<'session.get'>
export type MemberList = Request<'member.list'>
export type LicenseList = Request<'license.list'>
export type LicenseGrants = Request<'license.grants'>
export type LicenseExplain = Request<'license.explain'>
export type LicenseUsage = Request<'license.usage'>
export type LicenseDenials = Request<'license.denials'>
export type KeyShow = Request<'key.show'>
export type KeyHistory = Request<'key.history'>
export type LicenseRulesGet = Request<'license.rulesGet'>
export type LicenseBorrowed = Request<'license.borrowed'>
export type LicenseValidityRead = Request<'license.validity'>
export type LeaderStart = Internal<'leader.start'>
export type SessionExpire = Internal<'session.expire'>
export type MemberSet = Internal<'member.set'>
export type MemberRemove = Internal<'member.remove'>
export type MemberDrain = Internal<'member.drain'>
export type MemberSeen = Internal<'member.seen'>
export type KeyInstall = Internal<'key.install'>
export type LicenseCalendar = Internal<'license.calendar'>
export type LicenseValidated = Internal<'license.validated'>
export type LicenseRestrict = Internal<'license.restrict'>
export type Operation = Request<CommandName | FormerName>
export type LicenseOperation = Extract<Operation, { op: `license.${string}` }>
export type InternalCommand = InternalRequest
export type LicenseCommand = KeyInstall | LicenseCalendar | LicenseValidated | LicenseRestrict
export type Read = ReadRequest
export type LicenseRead = Extract<Read, { op: `${'license' | 'key'}.${string}` }>
export type Values = { [N in CommandName | FormerName]: ResultOf<N> }
export type ReadValues = { [N in ReadName]: ResultOf<N> }
export type LicenseReadValues = Pick<ReadValues, LicenseRead['op']>
export type Cause = Refusal['cause']
export type Detail = Refusal['detail']
export type EventKind = LedgerEvent['kind']
export type LockWanted = LockAcquire['locks'][number]
export type SequenceKind = SequenceDefine['spec']['kind']
export type RuleSubject = LicenseRules['rules'][number]['subject']
export type ConsumerPart = ProductSpec['consumerKey'][number]
export type LicenseNature = ProductSpec['nature']
export type KeyInstalled = ResultOf<'key.installed'>
export type ReducedBelowUse = KeyInstalled['reducedBelowUse'][number]
export type LockView = ResultOf<'lock.get'>
export type LockSummary = ResultOf<'lock.list'>['locks'][number]
export type CodeView = ResultOf<'code.list'>['codes'][number]
export type SemaphoreView = ResultOf<'semaphore.get'>
export type SemaphoreSummary = ResultOf<'semaphore.list'>['semaphores'][number]
export type SequenceView = ResultOf<'sequence.get'>
export type ReservationView = SequenceView['reserved'][number]
export type SequenceSummary = ResultOf<'sequence.list'>['sequences'][number]
export type SessionView = ResultOf<'session.get'>
export type MemberView = MemberRow
export type ValidityView = ResultOf<'license.validity'>
export type ValidityState = ValidityRow['state']
export type LicenseProductView = ResultOf<'license.list'>['products'][number]
export type LicensePeaks = ResultOf<'license.list'>['peaks']
export type GrantView = ResultOf<'license.grants'>['grants'][number]
export type ExplainView = ResultOf<'license.explain'>
export type LicenseRefusalDetail = Omit<ExplainView, 'would' | 'product' | 'status'> & {
  readonly feature: string
}
export type UsageView = ResultOf<'license.usage'>['rows'][number]
export type BorrowView = ResultOf<'license.borrowed'>['borrows'][number]

/** A client command in the form of the first release, which has no hash of the request (`body`). */
export type FormerClientCommand = Omit<ClientCommand, 'body' | 'operation'> & {
  readonly operation: Operation
}

/** Maps the names that three commands had in the first release to their current names. */
export const formerCommands = {
  'license.pool': 'license.lease',
  'license.poolTake': 'license.leaseTake',
  'license.poolGive': 'license.leaseGive',
} as const satisfies Record<FormerName, CommandName>

/**
 * Converts a duty (a command that the leader itself proposes) from the form of the first release to the current form.
 */
export function dutyOfInternal(command: InternalCommand): DutyRequest {
  switch (command.op) {
    case 'leader.start':
      return { ...command, nonce: '' }
    case 'member.remove':
      return { ...command, op: 'member.removed', wallMs: 0 }
    case 'member.drain':
      return { ...command, op: 'member.drained', forMs: 0 }
    case 'key.install':
      return { ...command, op: 'key.installed' }
    default:
      return command
  }
}
