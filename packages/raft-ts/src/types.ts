/** A member's id: a positive safe integer. 0 ({@link NONE}) means "no member". */
export type NodeId = number
/**
 * A Raft term, starting at 1. The value 0 means "before the first term", and is also used in messages that have no
 * term.
 */
export type Term = number
/** A position in the Raft log, starting at 1. */
export type Index = number

export const NONE: NodeId = 0
/**
 * The message address of the local thread that makes entries, hard state and snapshots durable. Used with
 * `asyncStorageWrites`.
 */
export const APPEND_THREAD: NodeId = -1
/** The message address of the local thread that applies committed entries. Used with `asyncStorageWrites`. */
export const APPLY_THREAD: NodeId = -2

/** Returns true if `id` is the address of one of this node's own storage threads, and false for a member's id. */
export function isLocalThread(id: NodeId): boolean {
  return id === APPEND_THREAD || id === APPLY_THREAD
}

export type EntryType = 'normal' | 'confChange' | 'confChangeV2'

/**
 * One entry of the Raft log. An entry is immutable once it is in a log. `data` is never copied, so do not modify its
 * bytes.
 */
export interface Entry {
  readonly index: Index
  readonly term: Term
  readonly type: EntryType
  readonly data: Uint8Array
}

/** A proposed entry that is not in a log yet and is not shared, so the leader may set its index and term in place. */
export type EntryDraft = { -readonly [K in keyof Entry]: Entry[K] }

export function draftEntry(type: EntryType, data: Uint8Array): EntryDraft {
  return { index: 0, term: 0, type, data }
}

export const EMPTY_DATA: Uint8Array = new Uint8Array(0)

/**
 * The Raft state that a member must keep on disk. It is written before any message that depends on it is sent (Raft
 * paper, figure 2).
 */
export interface HardState {
  readonly term: Term
  readonly vote: NodeId
  readonly commit: Index
}

export type Role = 'follower' | 'preCandidate' | 'candidate' | 'leader'

/**
 * The Raft state that need not be stored: the known leader and this node's role. It is useful for logging, redirects
 * and metrics.
 */
export interface SoftState {
  readonly leader: NodeId
  readonly role: Role
}

/**
 * The members of the cluster at one log index. Outside a joint configuration, `votersOutgoing` and `learnersNext` are
 * empty. All lists are sorted.
 */
export interface ConfState {
  readonly voters: readonly NodeId[]
  readonly votersOutgoing: readonly NodeId[]
  readonly learners: readonly NodeId[]
  /** The voters of the outgoing (old) set that become learners when the joint configuration is left. */
  readonly learnersNext: readonly NodeId[]
  /**
   * True if the leader proposes to leave the joint configuration automatically, once it has applied that configuration.
   */
  readonly autoLeave: boolean
}

/** A copy of the state machine that replaces the log up to `index`. Only the application interprets `data`. */
export interface Snapshot {
  readonly index: Index
  readonly term: Term
  readonly confState: ConfState
  readonly data: Uint8Array
}

/**
 * The response to a linearizable read request. Once `index` is applied, the state machine may serve the read that
 * `context` identifies.
 */
export interface ReadState {
  readonly index: Index
  readonly context: string
}

interface Envelope {
  readonly from: NodeId
  readonly to: NodeId
  /**
   * The sender's term. It is 0 in messages for which a term has no meaning (`propose`, `readIndex`, `storageApply`).
   */
  readonly term: Term
}

/**
 * A candidate's request for a vote (Raft paper, section 5.2). `index` and `logTerm` identify the candidate's last log
 * entry.
 */
export interface VoteRequest extends Envelope {
  /**
   * The kind of request. `preVote` only asks whether the vote would be granted, and changes no term and no vote (Raft
   * dissertation, section 9.6).
   */
  readonly type: 'vote' | 'preVote'
  readonly index: Index
  readonly logTerm: Term
  /**
   * True if the leader itself requested this election, to transfer leadership. Voters then ignore the leader's lease.
   */
  readonly transfer: boolean
  /** The proof that the candidate may lead. The application creates and checks it; see `Eligibility`. */
  readonly proof?: Uint8Array
}

/**
 * The identity of a log entry. If two logs have an entry with the same index and term, the logs are equal up to that
 * entry.
 */
export interface EntryId {
  readonly index: Index
  readonly term: Term
}

export interface VoteResponse extends Envelope {
  readonly type: 'voteResponse' | 'preVoteResponse'
  readonly reject: boolean
  /**
   * The index and term of the sender's last committed entry. The committed entries may include a membership change,
   * which alters the votes that a candidate needs, or which members can be candidates.
   */
  readonly committed?: EntryId
  /**
   * A description of the proof of eligibility that the voter's application would accept. Set only if the vote was
   * refused for lack of such a proof.
   */
  readonly demand?: Uint8Array
}

/**
 * The AppendEntries request. It carries the entries that follow the entry (`index`, `logTerm`), and the leader's commit
 * index. `entries` may be empty.
 */
export interface Append extends Envelope {
  readonly type: 'append'
  readonly index: Index
  readonly logTerm: Term
  readonly entries: readonly Entry[]
  readonly commit: Index
}

/**
 * The response to an append or a snapshot. If `reject` is false, the sender's log matches the leader's log up to
 * `index`. If `reject` is true, the entry at `index` does not match, and (`rejectHint`, `logTerm`) is the highest
 * position at which the logs may still match.
 */
export interface AppendResponse extends Envelope {
  readonly type: 'appendResponse'
  readonly index: Index
  readonly reject: boolean
  readonly rejectHint: Index
  readonly logTerm: Term
}

export interface Heartbeat extends Envelope {
  readonly type: 'heartbeat'
  readonly commit: Index
  /**
   * The identifier of the newest read that waits for a quorum to confirm the leader, or '' if there is none. The
   * follower returns it in its heartbeat response.
   */
  readonly context: string
}

export interface HeartbeatResponse extends Envelope {
  readonly type: 'heartbeatResponse'
  readonly context: string
}

export interface InstallSnapshot extends Envelope {
  readonly type: 'snapshot'
  readonly snapshot: Snapshot
}

/**
 * The message with which a follower forwards proposed entries to the leader. The index and term of the entries are 0
 * until the leader appends them.
 */
export interface Propose extends Envelope {
  readonly type: 'propose'
  readonly entries: readonly Entry[]
}

export interface ReadIndex extends Envelope {
  readonly type: 'readIndex'
  readonly context: string
}

export interface ReadIndexResponse extends Envelope {
  readonly type: 'readIndexResponse'
  readonly index: Index
  readonly context: string
}

/** The message with which a follower asks the leader to transfer leadership to `transferee`. */
export interface TransferLeader extends Envelope {
  readonly type: 'transferLeader'
  readonly transferee: NodeId
}

/** The message with which the leader asks its chosen successor to start an election at once. */
export interface TimeoutNow extends Envelope {
  readonly type: 'timeoutNow'
}

/**
 * A write request to the local append thread. The thread handles requests in order of arrival. It writes the hard
 * state, entries and snapshot durably, and then delivers `responses`: to other members over the network, and to this
 * node through `RawNode.step`.
 */
export interface StorageAppend extends Envelope {
  readonly type: 'storageAppend'
  readonly hardState: HardState | undefined
  readonly entries: readonly Entry[]
  readonly snapshot: Snapshot | undefined
  readonly responses: readonly Message[]
}

/**
 * The append thread's acknowledgment that the log is durable up to the entry (`index`, `logTerm`). `index` 0 means that
 * no entries are acknowledged. `term` is the term in which the write was requested. So the node detects a stale
 * acknowledgment even if the entries were replaced and then restored in the meantime.
 */
export interface StorageAppendResponse extends Envelope {
  readonly type: 'storageAppendResponse'
  readonly index: Index
  readonly logTerm: Term
  readonly snapshot: Snapshot | undefined
}

/**
 * A request to the local apply thread. The thread applies `entries` in order, and then delivers `responses` through
 * `RawNode.step`.
 */
export interface StorageApply extends Envelope {
  readonly type: 'storageApply'
  readonly entries: readonly Entry[]
  readonly responses: readonly Message[]
}

export interface StorageApplyResponse extends Envelope {
  readonly type: 'storageApplyResponse'
  readonly entries: readonly Entry[]
}

/** Every message that one member sends to another, or to its own storage threads. */
export type Message =
  | VoteRequest
  | VoteResponse
  | Append
  | AppendResponse
  | Heartbeat
  | HeartbeatResponse
  | InstallSnapshot
  | Propose
  | ReadIndex
  | ReadIndexResponse
  | TransferLeader
  | TimeoutNow
  | StorageAppend
  | StorageAppendResponse
  | StorageApply
  | StorageApplyResponse

export type MessageType = Message['type']

/**
 * The reason why a Raft node has refused a request. A refused request may succeed later or at another member. For
 * example, after `tooLarge` it may succeed once earlier proposals are committed.
 */
export type Refusal =
  /** Refused because this node has no known leader, for example during an election. */
  | 'noLeader'
  /** Refused because this node is a follower and may not forward proposals (`disableProposalForwarding`). */
  | 'notLeader'
  /** Refused because this node is still the leader but has been removed from the cluster. */
  | 'notMember'
  /** Refused because the leader is transferring leadership to another member. */
  | 'transferring'
  /** Refused because the uncommitted proposals would exceed `maxUncommittedEntriesSize`. */
  | 'tooLarge'
  /** Refused because the message is a response from a node that is not in this node's configuration. */
  | 'peerNotFound'
  /** Refused because the message type is only for the exchange between this node and its own storage threads. */
  | 'localMessage'
  /** Refused because `limits.readsPendingMax` reads are already waiting. */
  | 'tooManyReads'

export type Result = { readonly ok: true } | { readonly ok: false; readonly reason: Refusal }

export const OK: Result = Object.freeze({ ok: true })

const refusals = new Map<Refusal, Result>()

/**
 * Returns the refusal result for `reason`. One frozen object per reason is reused, so that refusing under load
 * allocates nothing.
 */
export function refuse(reason: Refusal): Result {
  let result = refusals.get(reason)
  if (result === undefined) {
    result = Object.freeze({ ok: false, reason })
    refusals.set(reason, result)
  }
  return result
}
