import { type Eligibility, RawNode, type Storage } from '@tranca/raft-ts'
import type { Config } from '../config/schema.ts'
import { limits } from '../limits.ts'
import { ticksOf } from './ticks.ts'

/**
 * Creates the Raft state machine of a member, with the timeouts from the configuration and the size limits from
 * `limits.ts`.
 */
export function newCore(options: {
  config: Config
  storage: Storage
  /** The index of the last entry that the ledger has applied. */
  applied: number
  /** Returns the number of ticks that this member waits in addition to the election timeout, from 0 to `ticks` - 1. */
  random: (ticks: number) => number
  mayCampaign: () => boolean
  eligibility: Eligibility
}): RawNode {
  const { config, ...given } = options
  const { electionTick, heartbeatTick } = ticksOf(config.timing)
  return new RawNode({
    ...given,
    id: config.id,
    electionTick,
    heartbeatTick,
    asyncStorageWrites: true,
    applyUnstable: true,
    maxSizePerMsg: limits.appendSizeMax,
    maxCommittedSizePerReady: limits.committedSizePerReadyMax,
    maxUncommittedEntriesSize: limits.uncommittedSizeMax,
    maxInflightMsgs: limits.inflightMessagesMax,
    maxInflightBytes: limits.inflightSizeMax,
    checkQuorum: true,
    preVote: true,
    readOnly: config.reads.mode,
    disableProposalForwarding: true,
    stepDownOnRemoval: true,
    lazyCommit: true,
    commitInVotes: true,
  })
}
