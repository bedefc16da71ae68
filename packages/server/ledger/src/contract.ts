import type { RequestOf, ResultOf } from '@tranca/protocol'

// This file gives names to the protocol types that the ledger keeps in its state. All of them are derived from the
// schemas of the protocol.

export type Installation = RequestOf<'session.open'>['installation']
/** Descriptive fields of a license grant, which lists show to people. They have no effect on how units are counted. */
export type About = NonNullable<RequestOf<'license.checkout'>['about']>
export type LockMode = RequestOf<'lock.acquire'>['locks'][number]['mode']

export type SequenceSpec = RequestOf<'sequence.define'>['spec']
export type Digits = SequenceSpec['digits']
export type ResetPeriod = SequenceSpec['reset']
/** The company, branch and period that select one counter of a sequence. Each of the three may be empty. */
export type Scope = RequestOf<'sequence.next'>['scope']
/**
 * A record of numbers that a sequence has left out. The record's id is omitted, because the key of its row contains the
 * id.
 */
export type GapRecord = Omit<ResultOf<'sequence.gaps'>['gaps'][number], 'id' | 'withheld'>

export type LicenseRule = RequestOf<'license.rules'>['rules'][number]
export type RuleKind = LicenseRule['kind']
export type GrantStatus = ResultOf<'license.checkout'>['status']
export type LicenseTried = ResultOf<'license.explain'>['tried'][number]
export type LicenseHolder = ResultOf<'license.explain'>['holders'][number]
export type KeyView = ResultOf<'key.history'>['keys'][number]
export type DenialView = ResultOf<'license.denials'>['denials'][number]

export type HistoryLine = ResultOf<'history.list'>['lines'][number]

export type MemberView = ResultOf<'member.list'>['members'][number]
export type MemberMark = RequestOf<'member.seen'>['marks'][number]

/** The description of an owner that holds a lock, a code or permits, as refusals and reads show it. */
export type Holder = ResultOf<'lock.get'>['holders'][number]
/** The description of a request that waits in the queue of a lock or semaphore. */
export type QueueEntry = ResultOf<'lock.get'>['queue'][number]
/**
 * One of the operations of a bundle, which executes several as one. A part has no owner, wait time or priority of its
 * own.
 */
export type BundlePart = RequestOf<'bundle'>['parts'][number]

/**
 * A function that returns whether the caller of a read may use a namespace; `''` means all namespaces. A list over all
 * namespaces applies this filter before paging, so that rows of other tenants neither fill the page nor appear as its
 * `next` cursor.
 */
export type MayUse = (namespace: string) => boolean
