import type { NodeId, VoteRequest } from '@tranca/raft-ts'
import { reaches } from '../members/log-end.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import type { Leadership, Replica } from '../replica/replica.ts'

/** After a split vote, the first candidate waits this long for the refusals. */
const REFUSAL_MS = 5
/** Between one candidate and the next, so that two do not split the vote. */
const STAGGER_MS = 40
/** The same where a leader hangs, in ticks. */
const STAGGER_TICKS = 2

/**
 * This node knows no leader: the process of its leader is gone (the connection closed, and the next one was
 * refused), its machine answers no probe, or this node has just started. Then an election does not need to wait for
 * the time-out: the members that may lead stand for election one after the other. PreVote keeps this safe, because a
 * member that still believes in its leader refuses. So a majority must have found the leader gone.
 */
export class Failover implements Part {
  readonly #context: NodeContext
  readonly #cannotLead: (id: NodeId) => boolean
  readonly #sendTail: (request: VoteRequest) => void
  /** The last pre-vote that Raft ignored, because this node still believed in its leader. */
  #early: { readonly request: VoteRequest; readonly atMs: number } | undefined

  /**
   * @param cannotLead members that are known to be unable to: nobody waits for their turn
   * @param sendTail gives a candidate the entries that it lacks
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
    // A leader that is there is heard of meanwhile; a cluster of one has nobody to wait for.
    const isAlone = replica.confState.voters.length === 1
    environment.clock.after(isAlone ? 0 : 2 * config.timing.heartbeatMs, () => this.#standInTurn(replica, 0))
  }

  /** The process of a member is gone, or its whole machine. */
  gone(id: NodeId, what: 'process' | 'machine' = 'process'): void {
    const replica = this.#context.replica()
    if (!replica) return
    if (replica.leadership.role === 'leader') return replica.raft.reportUnreachable(id)
    if (replica.leadership.leader !== id) return
    this.#context.logger.info({ leader: id, term: replica.leadership.term, what }, 'leader is gone')
    replica.forgetLeader()
    this.#standInTurn(replica, id, 0)
    const early = this.#early
    this.#early = undefined
    const { config, environment } = this.#context
    // A distant member notices the loss much later than a near one, which waits a whole time-out for the answer.
    if (early === undefined || environment.clock.nowMs() - early.atMs > config.timing.electionMs) return
    replica.step(early.request)
    this.preVoted(early.request)
  }

  /**
   * Raft has seen another member's pre-vote. That member may have noticed first that the leader is gone: then the request is
   * kept until this node notices it too. Or its log is too short to win here: then this node need not wait for its own turn.
   * A member that should not lead, for whatever reason, sends the missing entries instead.
   */
  preVoted(request: VoteRequest): void {
    const replica = this.#context.replica()!
    const { role, leader, term, id } = replica.raft
    if (role === 'leader' || role === 'candidate' || request.term !== term + 1) return
    if (leader !== 0) this.#early = { request, atMs: this.#context.environment.clock.nowMs() }
    else if (!reaches({ lastTerm: request.logTerm, lastIndex: request.index }, replica.raft)) {
      const isElectable = this.#isElectable(id)
      if (isElectable && role === 'follower') replica.campaign()
      // Still a follower: something else keeps it from standing, such as a full disk.
      if (!isElectable || replica.raft.role === 'follower') this.#sendTail(request)
    }
  }

  /**
   * It stands. If another member does so in the same moment, each votes for itself and nobody wins: then they stand again, one
   * after the other, and clients do not wait for an election time-out.
   */
  leadershipChanged({ role }: Leadership): void {
    const replica = this.#context.replica()
    if (role === 'candidate' && replica) this.#standInTurn(replica, 0)
  }

  /** This member may lead from now on: it stands in its turn, if nobody leads. */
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
    // Twice: where only one may lead, nobody else asks again those who had not noticed yet.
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
 * The extra time that this node waits for a leader that hangs: 0 .. `ticks` - 1 ticks longer than the
 * election time-out. So the members also stand one after the other here. This costs less than the random time
 * of Raft (section 5.2), and votes do not split. The first member also waits one tick, because until then the
 * others may still believe in the leader and refuse.
 */
export function ticksBeforeStanding(options: {
  readonly self: NodeId
  readonly voters: readonly NodeId[]
  readonly ticks: number
  /** Gives an integer in 0 .. n-1: for those of many voters whose turn would come too late. */
  readonly random: (n: number) => number
}): number {
  const { self, voters, ticks, random } = options
  const rank = [...voters].sort((a, b) => a - b).indexOf(self)
  const turn = 1 + STAGGER_TICKS * rank
  return rank >= 0 && turn < ticks ? turn : random(ticks)
}
