import type { NodeId, VoteRequest } from '@tranca/raft-ts'
import { reaches } from '../members/log-end.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { Leadership, Replica } from '../replica/replica.ts'

/**
 * The minimum time that a candidate waits before it retries an election, so that the refusals that reveal a split vote
 * can arrive.
 */
const REFUSAL_MS = 5
/** The delay between the election attempts of one member and the next, so that two candidates do not split the vote. */
const STAGGER_MS = 40
/**
 * The delay in Raft ticks between the election attempts of one member and the next, when a hanging leader is detected
 * by the election timeout.
 */
const STAGGER_TICKS = 2

/**
 * Starts an election without waiting for the election timeout. This happens when the leader's process is gone (its
 * connection closed, and the next one was refused), when its machine answers no probe, or when this node has just
 * started. The members that may lead become candidates one after the other.
 * PreVote keeps this safe: a member that still follows the leader refuses, so a majority must have detected the loss.
 */
export class Failover implements Part {
  readonly #context: NodeContext
  readonly #cannotLead: (id: NodeId) => boolean
  readonly #sendTail: (request: VoteRequest) => void
  /** The last pre-vote request that Raft ignored because this node still followed a leader, and its arrival time. */
  #ignoredPreVote: { readonly request: VoteRequest; readonly atMs: number } | undefined

  /**
   * @param cannotLead returns true for a member that is known to be unable to lead; such a member gets no turn as a
   *   candidate
   * @param sendTail sends a candidate the log entries that it lacks
   */
  constructor(
    context: NodeContext,
    cannotLead: (id: NodeId) => boolean,
    sendTail: (request: VoteRequest) => void,
  ) {
    this.#sendTail = sendTail
    this.#context = context
    this.#cannotLead = cannotLead
  }

  takesPart(replica: Replica): void {
    const { config, environment } = this.#context
    // After the start, wait two heartbeats before an election, so that an existing leader has time to contact this
    // node. The only voter of a cluster does not need to wait.
    const isAlone = replica.confState.voters.length === 1
    environment.clock.after(isAlone ? 0 : 2 * config.timing.heartbeatMs, () => this.#standInTurn(replica, 0))
  }

  /**
   * Handles the loss of a member's process or of its whole machine. If that member was the leader, this node becomes a
   * candidate in its turn, if it may lead, without waiting for the election timeout.
   */
  gone(id: NodeId, what: 'process' | 'machine' = 'process'): void {
    const replica = this.#context.replica()
    if (!replica) return
    if (replica.leadership.role === 'leader') return replica.raft.reportUnreachable(id)
    if (replica.leadership.leader !== id) return
    this.#context.logger.info({ leader: id, term: replica.leadership.term, what }, 'leader is gone')
    replica.forgetLeader()
    this.#standInTurn(replica, id, 0)
    const early = this.#ignoredPreVote
    this.#ignoredPreVote = undefined
    const { config, environment } = this.#context
    // Pass Raft the pre-vote request that it ignored while this node still followed the lost leader, unless the request
    // is older than an election timeout. The candidate may have detected the loss much earlier than this node, and
    // would otherwise wait a whole timeout for a response.
    if (early === undefined || environment.clock.nowMs() - early.atMs > config.timing.electionMs) return
    replica.step(early.request)
    this.preVoted(early.request)
  }

  /**
   * Reacts to another member's pre-vote request, after Raft has processed it. If this node still follows a leader, the
   * request is saved until this node also detects the loss of that leader.
   * If the candidate's log is too short to get this node's vote, this node starts an election without waiting for its
   * turn. If this node should not lead, it sends the candidate the missing entries instead.
   */
  preVoted(request: VoteRequest): void {
    const replica = this.#context.replica()!
    const { role, leader, term, id } = replica.raft
    if (role === 'leader' || role === 'candidate' || request.term !== term + 1) return
    if (leader !== 0) this.#ignoredPreVote = { request, atMs: this.#context.environment.clock.nowMs() }
    else if (!reaches({ lastTerm: request.logTerm, lastIndex: request.index }, replica.raft)) {
      const isElectable = this.#isElectable(id)
      if (isElectable && role === 'follower') replica.campaign()
      // Send the candidate the log entries that it lacks if this node should not lead, or could not start an election
      // (because its disk is full, for example).
      if (!isElectable || replica.raft.role === 'follower') this.#sendTail(request)
    }
  }

  /**
   * Schedules a retry of the election when this node becomes a candidate. If two members are candidates at the same
   * moment, each votes for itself and neither wins. They then retry one after the other, so that clients do not wait
   * for an election timeout.
   */
  leadershipChanged({ role }: Leadership): void {
    const replica = this.#context.replica()
    if (role === 'candidate' && replica) this.#standInTurn(replica, 0)
  }

  /**
   * Schedules an election attempt if there is no leader, after a delay that grows with this member's rank by id. Called
   * when this member has become eligible to lead.
   */
  stand(): void {
    const replica = this.#context.replica()
    if (replica?.leadership.leader === 0) this.#standInTurn(replica, 0)
  }

  #isElectable(id: NodeId): boolean {
    const { members } = this.#context
    return !members.isDrained(id) && !members.isWitness(id) && !this.#cannotLead(id)
  }

  #standInTurn(replica: Replica, gone: NodeId, firstMs = REFUSAL_MS): void {
    const { environment } = this.#context
    const electable = replica.confState.voters.filter((id) => id !== gone && this.#isElectable(id))
    const { term } = replica.leadership
    const rank = electable.sort((a, b) => a - b).indexOf(replica.raft.id)
    if (rank < 0) return
    // Schedule two election attempts. The first may fail because some voters have not yet detected the loss of the
    // leader, and there may be no other candidate to ask them again.
    for (const turn of [rank, electable.length + rank]) {
      environment.clock.after(firstMs + turn * STAGGER_MS, () => {
        const now = replica.leadership
        const isSplit = now.role === 'candidate' && replica.raft.isRefused
        const isFree = now.role === 'follower' || now.role === 'preCandidate' || isSplit
        if (now.term === term && now.leader === 0 && isFree) replica.campaign()
      })
    }
  }
}

/**
 * Returns how many ticks (0 to `ticks` - 1) this node waits beyond the election timeout before it becomes a candidate.
 * The delay grows with the rank of the node's id, so the members become candidates one after the other. This is faster
 * than Raft's random delay (section 5.2), and avoids split votes.
 * The first member also waits one tick, because until then the others may still follow the leader and refuse their
 * votes.
 */
export function ticksBeforeStanding(options: {
  readonly self: NodeId
  readonly voters: readonly NodeId[]
  readonly ticks: number
  /**
   * Returns a random integer from 0 to n - 1. It is used in a large cluster, for voters whose delay by rank would be
   * too long.
   */
  readonly random: (n: number) => number
}): number {
  const { self, voters, ticks, random } = options
  const rank = [...voters].sort((a, b) => a - b).indexOf(self)
  const turn = 1 + STAGGER_TICKS * rank
  return rank >= 0 && turn < ticks ? turn : random(ticks)
}
