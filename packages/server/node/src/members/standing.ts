import type { Joined } from '@tranca/storage'
import type { Sentence } from '@tranca/tool/sentences'
import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import type { Hello, Welcome } from '../peers/greeting.ts'
import { say } from '../texts/reports.ts'
import type { Electorate } from './electorate.ts'
import { type LogEnd, reaches } from './log-end.ts'
import {
  allowsCandidate,
  type Lack,
  type OwnState,
  RollCall,
  type RollCallVerdict,
  type Standing,
} from './roll-call.ts'

type Decision = Exclude<RollCallVerdict, { kind: 'wait' }>

/**
 * The functions that a starting node uses to contact the other members while it waits for their handshake responses.
 */
export interface PeerDialer {
  /**
   * Connects again to the members that have not accepted a connection yet. An earlier attempt may have been lost in a
   * network outage that has ended.
   */
  callAgain(): void
  /** Returns true if a process has accepted the last connection to this member, and may still answer the handshake. */
  mayAnswer(id: number): boolean
}

/**
 * Tracks whether this node takes part in the cluster and whether it may vote, from its first handshake until it is a
 * voter. {@link RollCall} makes the decision, and docs/internals/members.md gives the reasons.
 */
export class OwnStanding {
  readonly #self: number
  readonly #run: string
  readonly #decide: (verdict: Decision) => void
  readonly #promoted: () => void
  readonly #raised: (joined: Joined) => void
  readonly #roll: RollCall
  #standing: Standing
  #starts: number
  #joined: Joined
  readonly #clock: Clock
  readonly #graceMs: number
  readonly #others: PeerDialer
  #decided = false
  /**
   * True while a quorum has already confirmed this starting node, but the node still waits briefly for the remaining
   * members to answer.
   */
  #lingers = false
  /** The human-readable reason why this node has no right to vote. */
  #reason: Sentence

  constructor(options: {
    self: number
    own: OwnState
    electorates: readonly Electorate[]
    /** Why this node must not found a cluster. Undefined if it may. */
    foundingBan?: Sentence | undefined
    clock: Clock
    /**
     * The time to wait for the remaining members after a quorum has answered the handshake. The wait is extended while
     * a connected member may still answer.
     */
    graceMs: number
    others: PeerDialer
    /**
     * Called once, with the start-up decision: the node continues as before, founds a new cluster, or joins without a
     * vote.
     */
    decide: (verdict: Decision) => void
    /** Called when this node, which was rejoining without a vote, becomes a full voting member. */
    promoted: () => void
    /**
     * Called when this rejoining node raises its start count above the count that another member has recorded for it.
     */
    raised: (joined: Joined) => void
  }) {
    const { own } = options
    this.#self = options.self
    this.#run = own.run
    this.#standing = own.standing
    this.#starts = own.starts
    this.#joined = own.joined
    this.#clock = options.clock
    this.#graceMs = options.graceMs
    this.#others = options.others
    this.#decide = options.decide
    this.#promoted = options.promoted
    this.#raised = options.raised
    this.#reason = say('rejoins')
    this.#roll = new RollCall(options)
  }

  get standing(): Standing {
    return this.#standing
  }

  get starts(): number {
    return this.#starts
  }

  get run(): string {
    return this.#run
  }

  get joined(): Joined {
    return this.#joined
  }

  get isDecided(): boolean {
    return this.#decided
  }

  /** True if this node may vote and become a candidate in elections. */
  get mayVote(): boolean {
    return this.#decided && this.#standing === 'member'
  }

  /**
   * The reason why this node does not take part in the cluster or has no right to vote. Undefined if the node may vote.
   */
  get complaint(): Sentence | undefined {
    if (!this.#decided) {
      return this.#standing === 'new' ? (this.#roll.foundingBan ?? say('empty')) : say('unconfirmed')
    }
    return this.#standing === 'member' ? undefined : this.#reason
  }

  /**
   * The voters or log entries that the cluster lacks for an election, according to this node's data. Undefined if this
   * node may vote and a quorum has answered its handshake.
   */
  get lack(): Lack | undefined {
    return this.mayVote && this.#roll.isQuorum ? undefined : this.#roll.lack()
  }

  /**
   * Returns true if this node, which has no regular right to vote, may still vote for a candidate whose log ends at
   * `end`. `term` is the term of a real vote, and undefined for a pre-vote.
   */
  mayVoteFor(end: LogEnd, term: number | undefined): boolean {
    const ballot = this.#decided ? this.#roll.ballot() : undefined
    return ballot !== undefined && allowsCandidate(ballot, { end, term })
  }

  /** The newest Raft term that another member has reported in a handshake. */
  get newestTerm(): number {
    return this.#roll.newestTerm
  }

  /** Returns true if this node may become a candidate, given that its log now ends at `end`. */
  mayStand(end: LogEnd): boolean {
    if (this.mayVote) return true
    const ballot = this.#decided ? this.#roll.ballot() : undefined
    return ballot !== undefined && reaches(end, ballot.end)
  }

  begin(): void {
    this.#take(this.#roll.verdict())
  }

  onWelcome(welcome: Welcome): void {
    // A rejoining node raises its start count (the number of its process starts) above the count that the responding
    // member recorded for it. The count on its new or outdated disk may be too low, even if the start-up check found no
    // problem.
    if (this.#standing === 'joining') this.#raise(welcome)
    this.#take(this.#roll.onWelcome(welcome))
    this.promotedBy(welcome.memory.promoted)
  }

  onHello(hello: Hello): void {
    this.#take(this.#roll.onHello(hello))
  }

  /** Records the new list of voters after this node has applied a membership change. */
  follow(electorate: Electorate): void {
    this.#roll.follow(electorate)
  }

  /**
   * Restores this node's right to vote if a committed promotion to voter applies to its current data directory.
   * `starts` is the node's start count at that promotion. It must lie between the start at which the directory began to
   * rejoin and the current start, which shows that the directory still has the data that it had at the promotion.
   */
  promotedBy(starts: number): void {
    if (this.#decided && this.#standing === 'joining' && isPromoted(this, starts)) this.#becomeMember()
  }

  /**
   * Makes a rejoining node a full member once it is the leader and has committed an entry of its term. Its log is then
   * the cluster's log.
   */
  leads(): void {
    if (this.#standing === 'joining') this.#becomeMember()
  }

  #becomeMember(): void {
    this.#standing = 'member'
    this.#roll.became({ standing: 'member' })
    this.#promoted()
  }

  #raise(welcome: Welcome): void {
    const { memory } = welcome
    if (welcome.self.id === this.#self || memory.starts < this.#starts || memory.run === this.#run) return
    this.#join({ at: memory.starts + 1, as: this.#joined.as })
    this.#raised(this.#joined)
  }

  #join(joined: Joined): void {
    this.#starts = joined.at
    this.#joined = joined
    this.#roll.became({ standing: 'joining', joined })
  }

  #take(verdict: RollCallVerdict): void {
    if (this.#decided || verdict.kind === 'wait') return
    // Wait briefly for the remaining voters, even though a quorum has found no sign that this node lost data. The
    // members that have answered may have lost their records of this node, while another member still has its record.
    if (verdict.kind === 'vouched' && this.#standing === 'member' && !this.#roll.hasHeardAll)
      return this.#linger()
    this.#settle(verdict)
  }

  #linger(): void {
    if (this.#lingers) return
    this.#lingers = true
    this.#others.callAgain()
    const endMs = this.#clock.nowMs() + limits.voicesMs
    const look = () => {
      if (this.#decided) return
      // Keep waiting for a member that has accepted the connection but not yet answered, because it first verifies this
      // node's identity. It may be the only member with a record of the data that this node once had.
      const isAnswering = this.#roll.lack().unheard.some((id) => this.#others.mayAnswer(id))
      if (isAnswering && this.#clock.nowMs() < endMs) return void this.#clock.after(this.#graceMs, look)
      this.#lingers = false
      const verdict = this.#roll.verdict()
      // The verdict may be `wait` again, because a member that answered in the meantime may have reported a different
      // list of voters.
      if (verdict.kind !== 'wait') this.#settle(verdict)
    }
    this.#clock.after(this.#graceMs, look)
  }

  #settle(verdict: Decision): void {
    this.#decided = true
    if (verdict.kind === 'join') {
      this.#standing = 'joining'
      this.#join(verdict.joined)
      this.#reason = verdict.reason
    } else if (verdict.kind === 'found') {
      this.#standing = 'member'
      this.#roll.became({ standing: 'member' })
    }
    this.#decide(verdict)
  }
}

/**
 * Returns true if a promotion to voter applies to this data directory. `promoted` is the start count that the promotion
 * names (0 if there was none). It must lie between the start at which the directory began to rejoin and its current
 * start.
 */
export function isPromoted(
  own: { readonly starts: number; readonly joined: Joined },
  promoted: number,
): boolean {
  return promoted > 0 && own.joined.at <= promoted && promoted <= own.starts
}
