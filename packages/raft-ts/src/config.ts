import { alwaysEligible, type Eligibility } from './eligibility.ts'
import { ConfigError } from './errors.ts'
import { limits, NO_LIMIT } from './limits.ts'
import type { Storage } from './storage.ts'
import type { Index, NodeId } from './types.ts'

/**
 * The way in which a leader confirms a linearizable read: 'safe' uses a round of heartbeats, and 'lease' relies on the
 * leader's time-based lease.
 */
export type ReadOnlyOption = 'safe' | 'lease'

/**
 * The settings of a Raft node. Sizes are in bytes, as `size.ts` counts them. An omitted size limit means no limit,
 * unless the field states another default.
 */
export interface Config {
  /** The id of this member. The id must be positive, and must never be reused for another member. */
  readonly id: NodeId
  /**
   * The minimum number of ticks without a leader before this node starts an election. The actual timeout is drawn at
   * random each time, from `electionTick` to `2 * electionTick - 1`.
   */
  readonly electionTick: number
  /**
   * The number of ticks between two heartbeats. It must be less than `electionTick`; a tenth of `electionTick` is a
   * good start.
   */
  readonly heartbeatTick: number
  readonly storage: Storage
  /** The index of the last entry that the application has already applied. Set it when the node restarts. */
  readonly applied?: Index
  /**
   * If true, the node does not wait for the disk. Each `Ready` then contains `storageAppend` and `storageApply`
   * messages, which ask the caller to write and to apply entries. The caller does not call `advance`.
   */
  readonly asyncStorageWrites?: boolean
  /**
   * If true, together with `asyncStorageWrites`, an entry that a quorum has stored may be applied before this node's
   * own disk has the entry (Raft dissertation, section 10.2.1). So a leader with a slow disk can answer as soon as a
   * quorum of other members has the entry. The application must then make its state durable only up to the last durable
   * entry of the log.
   */
  readonly applyUnstable?: boolean
  /**
   * The limit on the bytes of entries in one append message. At least one entry is always sent, even if it is larger.
   */
  readonly maxSizePerMsg?: number
  /**
   * The limit on the bytes of committed entries that the application is applying at one time. The default is
   * `maxSizePerMsg`.
   */
  readonly maxCommittedSizePerReady?: number
  /**
   * The limit on the bytes of proposals that are not committed yet. The leader refuses a proposal that would exceed the
   * limit, unless no other proposal is pending.
   */
  readonly maxUncommittedEntriesSize?: number
  /** The limit on the number of unacknowledged append messages to one follower. The default is 256. */
  readonly maxInflightMsgs?: number
  /**
   * The limit on the payload bytes of the unacknowledged append messages to one follower. It must be at least
   * `maxSizePerMsg`.
   */
  readonly maxInflightBytes?: number
  /**
   * If true, a leader steps down when no quorum has responded for one election timeout. Members also ignore vote
   * requests while their leader is active, which protects the leader's lease.
   */
  readonly checkQuorum?: boolean
  /**
   * If true, the node runs a pre-vote before each election, so that a node that was cut off from the network does not
   * disturb the other members.
   */
  readonly preVote?: boolean
  /**
   * The way in which linearizable reads are confirmed. The default is 'safe'. 'lease' depends on the speed of the
   * members' clocks, and needs `checkQuorum`.
   */
  readonly readOnly?: ReadOnlyOption
  /** If true, a follower refuses proposals instead of forwarding them to the leader. */
  readonly disableProposalForwarding?: boolean
  /** If true, a leader becomes a follower as soon as it applies its own removal or its demotion to learner. */
  readonly stepDownOnRemoval?: boolean
  /**
   * If true, the leader sends no separate message for a new commit index. The index is sent with the next append or
   * heartbeat, or when `tellCommit` is called. This halves the number of messages per entry, but followers apply
   * entries later.
   */
  readonly lazyCommit?: boolean
  /**
   * If true, candidates and voters send each other their commit index during an election (etcd does not). Without this
   * option, a cluster can stay without a leader forever when only one member has learned that a membership change is
   * committed, and another member has the longest log.
   */
  readonly commitInVotes?: boolean
  /**
   * If true, the leader does not validate proposed configuration changes. The application must then check each change
   * before proposing it.
   */
  readonly disableConfChangeValidation?: boolean
  /**
   * Returns a random integer from 0 to n-1. This function is the node's only source of randomness, so that runs can be
   * repeated.
   */
  readonly random: (n: number) => number
  /**
   * Returns false to forbid this node to become a candidate or the leader. The function is called before each election,
   * and again when the node has won the vote. A forbidden node still votes and follows a leader.
   */
  readonly mayCampaign?: () => boolean
  /**
   * The callbacks that create and check the proof that a candidate must show to each voter. If omitted, no proof is
   * needed.
   */
  readonly eligibility?: Eligibility
}

export type ResolvedConfig = Required<Config>

/**
 * Validates the fields of `config` and fills in the defaults.
 * @throws ConfigError
 */
export function resolveConfig(config: Config): ResolvedConfig {
  const { id, electionTick, heartbeatTick, storage, random } = config
  requireInteger('id', id, 1)
  requireInteger('heartbeatTick', heartbeatTick, 1)
  if (!Number.isSafeInteger(electionTick) || electionTick <= heartbeatTick)
    throw new ConfigError('electionTick', electionTick, `an integer above heartbeatTick (${heartbeatTick})`)
  if (typeof storage !== 'object' || storage === null) throw new ConfigError('storage', storage, 'a Storage')
  if (typeof random !== 'function') throw new ConfigError('random', random, 'a function')

  const maxSizePerMsg = size('maxSizePerMsg', config.maxSizePerMsg, NO_LIMIT)
  const maxCommitted = size('maxCommittedSizePerReady', config.maxCommittedSizePerReady, maxSizePerMsg)
  const maxUncommitted = size('maxUncommittedEntriesSize', config.maxUncommittedEntriesSize, NO_LIMIT)
  const maxInflightBytes = size('maxInflightBytes', config.maxInflightBytes, NO_LIMIT)
  if (maxInflightBytes < maxSizePerMsg)
    throw new ConfigError('maxInflightBytes', maxInflightBytes, `at least maxSizePerMsg (${maxSizePerMsg})`)
  const maxInflightMsgs = config.maxInflightMsgs ?? limits.inflightMsgsMax
  requireInteger('maxInflightMsgs', maxInflightMsgs, 1)
  const applied = config.applied ?? 0
  requireInteger('applied', applied, 0)
  const readOnly = config.readOnly ?? 'safe'
  if (readOnly !== 'safe' && readOnly !== 'lease')
    throw new ConfigError('readOnly', readOnly, "'safe' or 'lease'")
  const checkQuorum = config.checkQuorum ?? false
  if (readOnly === 'lease' && !checkQuorum)
    throw new ConfigError('readOnly', readOnly, "'safe', as checkQuorum is false")

  return {
    id,
    electionTick,
    heartbeatTick,
    storage,
    applied,
    asyncStorageWrites: config.asyncStorageWrites ?? false,
    applyUnstable: config.applyUnstable ?? false,
    maxSizePerMsg,
    maxCommittedSizePerReady: maxCommitted,
    maxUncommittedEntriesSize: maxUncommitted,
    maxInflightMsgs,
    maxInflightBytes,
    checkQuorum,
    preVote: config.preVote ?? false,
    readOnly,
    disableProposalForwarding: config.disableProposalForwarding ?? false,
    stepDownOnRemoval: config.stepDownOnRemoval ?? false,
    lazyCommit: config.lazyCommit ?? false,
    commitInVotes: config.commitInVotes ?? false,
    disableConfChangeValidation: config.disableConfChangeValidation ?? false,
    random,
    mayCampaign: config.mayCampaign ?? always,
    eligibility: config.eligibility ?? alwaysEligible,
  }
}

function always(): boolean {
  return true
}

function requireInteger(field: string, value: number, least: number): void {
  if (!Number.isSafeInteger(value) || value < least)
    throw new ConfigError(field, value, `an integer of at least ${least}`)
}

function size(field: string, value: number | undefined, otherwise: number): number {
  const bytes = value ?? otherwise
  if (typeof bytes !== 'number' || !(bytes > 0)) throw new ConfigError(field, bytes, 'a size above 0 bytes')
  return bytes
}
