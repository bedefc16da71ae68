import type { RequestOf, ResultOf } from '@tranca/protocol'

// Parts of the contract that the ledger keeps in its state, by name. The schemas of the protocol are their source.

export type Installation = RequestOf<'session.open'>['installation']
/** What people want to know of a grant; nothing is counted by it. */
export type About = NonNullable<RequestOf<'license.checkout'>['about']>
export type LockMode = RequestOf<'lock.acquire'>['locks'][number]['mode']

export type SequenceSpec = RequestOf<'sequence.define'>['spec']
export type Digits = SequenceSpec['digits']
export type ResetPeriod = SequenceSpec['reset']
/** A sequence counts separately for each company, branch and period; each may be empty. */
export type Scope = RequestOf<'sequence.next'>['scope']
/** Its id is in the key of its row. */
export type GapRecord = Omit<ResultOf<'sequence.gaps'>['gaps'][number], 'id'>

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

/** A holder, as refusals and reads show it. */
export type Holder = ResultOf<'lock.get'>['holders'][number]
/** A request that waits for a name. */
export type QueueEntry = ResultOf<'lock.get'>['queue'][number]
/** One step of a bundle: an operation without owner, wait and priority. */
export type BundlePart = RequestOf<'bundle'>['parts'][number]

/**
 * Whether the caller of a read may use a namespace; `''` stands for all of them. A list over all namespaces asks this before
 * it cuts its page, so that the rows of others neither fill the page nor become its `next`.
 */
export type MayUse = (namespace: string) => boolean
