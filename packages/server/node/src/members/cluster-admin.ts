import type { Result } from '@tranca/ledger'
import { expect, expecting } from '@tranca/messages'
import { type AdminRequest, type DutyRequest, type RequestOf, limits as wireLimits } from '@tranca/protocol'
import type { ConfChange, ConfState } from '@tranca/raft-ts'
import type { Clock } from '../environment/clock.ts'
import type { BorrowKey } from '../licenses/borrow-key.ts'
import type { Vendor } from '../licenses/vendor-key.ts'
import { limits } from '../limits.ts'
import type { MemberEntry } from '../parts/address-book.ts'
import type { Part } from '../parts/part.ts'
import { addChange, promoteChange, removeChange } from '../replica/changes.ts'
import type { Replica } from '../replica/replica.ts'
import { type FollowsLeader, type HandOverReason, HandOvers, type SuccessorLines } from './hand-overs.ts'
import { type ActivationAdmin, type HardlocksOfMembers, LicenseAdmin } from './license-admin.ts'
import { DONE, Outcomes, refuse } from './outcomes.ts'

/**
 * The largest number of log entries by which a learner may lag behind the leader when an administrator promotes it to
 * voter.
 */
const CAUGHT_UP_LAG = 1_000
/**
 * The limit on how far ahead a transfer of leadership may be scheduled. An administrator who planned further ahead
 * would have forgotten the plan by then.
 */
const PLAN_MAX_MS = 30 * 86_400_000

/**
 * Executes the requests of administrators about members, leadership and draining (`tranca member|promote|drain`), and
 * about licenses. Only the leader executes them, and each response is sent after the change has been applied.
 */
export class ClusterAdmin implements Part {
  readonly #replica: () => Replica | undefined
  readonly #members: () => readonly MemberEntry[]
  readonly #clock: Clock
  readonly #startOf: (id: number) => { starts: number; run: string }
  readonly #isConnected: (id: number) => boolean
  readonly #mayLead: (id: number) => boolean
  readonly #outcomes: Outcomes
  readonly #handOvers: HandOvers
  readonly #licenses: LicenseAdmin

  constructor(options: {
    replica: () => Replica | undefined
    members: () => readonly MemberEntry[]
    clock: Clock
    /** The time limit for a proposed change. After it, the outcome of the change is reported as uncertain. */
    timeoutMs: number
    /** Returns a member's start count and the id of its current process run, as the member last reported them. */
    startOf: (id: number) => { starts: number; run: string }
    isConnected: (id: number) => boolean
    /** Returns true if the disk of a member hangs, which means that it completes no writes. */
    isHung?: (id: number) => boolean
    hardlocks: HardlocksOfMembers
    /** The vendor whose signature a license key must have to be accepted. */
    vendor: Vendor | undefined
    /** The key that signs the tokens of borrowed license units (units that are used away from the cluster). */
    borrowKey: BorrowKey | undefined
    lines?: SuccessorLines
    successors?: FollowsLeader | undefined
    /**
     * Notifies the clients that member `to` is about to become the leader. Returns the time in ms that the clients need
     * to connect to that member.
     */
    announce?: (to: number) => number
    activation: ActivationAdmin
  }) {
    this.#replica = options.replica
    this.#members = options.members
    this.#clock = options.clock
    this.#startOf = options.startOf
    this.#isConnected = options.isConnected
    this.#mayLead = (id) => options.hardlocks.mayLead(id)
    this.#outcomes = new Outcomes(options)
    this.#handOvers = new HandOvers({
      ...options,
      mayLead: this.#mayLead,
      outcomes: this.#outcomes,
    })
    this.#licenses = new LicenseAdmin({ ...options, propose: (command) => this.propose(command) })
  }

  turnEnded(): void {
    this.#outcomes.look()
  }

  stop(): void {
    this.#outcomes.stop()
  }

  leadershipChanged(): void {
    this.#outcomes.look()
  }

  applied(command: DutyRequest, result: Result): void {
    this.#outcomes.applied(command, result)
  }

  /** Transfers leadership to another member, if any member can take over. */
  handOver(reason: HandOverReason, to?: number): Promise<void> {
    return this.#handOvers.handOver(reason, to)
  }

  /**
   * Returns true if the member could take over as leader now, including the virtual address that moves with the leader.
   */
  suits(id: number): boolean {
    return this.#handOvers.suits(id)
  }

  /**
   * Returns the id of the member that is best suited to become the next leader, or undefined if no member can take
   * over.
   */
  successor(): number | undefined {
    return this.#handOvers.successor()
  }

  /**
   * Proposes a command to the Raft log, and resolves with its result when the command has been applied. Resolves with
   * the refusal `uncertain` after a timeout or a loss of leadership.
   */
  propose(command: DutyRequest): Promise<Result> {
    return this.#outcomes.propose(command)
  }

  /**
   * Executes an administrative request.
   *
   * @param by a human-readable description of the requester, which is stored in the ledger's events
   * @param isAdmin false if an ordinary client program asks for the token of a license unit that it has borrowed
   */
  async handle(request: AdminRequest, by: string, isAdmin = true): Promise<Result> {
    const replica = this.#replica()
    if (!replica?.isServing) return refuse(replica?.leadership.leader ? 'notLeader' : 'noLeader')
    switch (request.op) {
      case 'member.add':
        return this.#add(request, by)
      case 'member.promote':
        return this.#promote(request.id, by)
      case 'member.remove':
        return this.#remove(request.id, by)
      case 'member.drain':
        return this.#drain(request.id, request.forMs, by)
      case 'member.undrain':
        return this.#setDrained({ id: request.id, drained: false, forMs: 0, by })
      case 'leader.transfer':
        return this.#transfer(request.to, by)
      case 'member.declare':
        return this.#declare(request, by)
      case 'leader.plan':
        return this.#plan(request, by)
      default:
        return this.#licenses.handle(request, by, isAdmin)
    }
  }

  async #add(request: Extract<AdminRequest, { op: 'member.add' }>, by: string): Promise<Result> {
    const addresses = [request.peer, request.client]
    const taken = this.#members().find(
      ({ client, id, name, peer }) =>
        id === request.id || name === request.name || addresses.includes(peer) || addresses.includes(client),
    )
    const nextId = this.#replica()!.ledger.lastMemberId + 1
    if (taken) return refuse('memberExists', { id: taken.id, name: taken.name, peer: taken.peer, nextId })
    // Never reuse a member id, because the other members store their records of a member under its id.
    if (request.id < nextId) return refuse('memberExists', { id: request.id, name: '', nextId })
    const idMax = Math.min(nextId + limits.memberIdsSkippedMax, wireLimits.memberIdMax)
    if (request.id > idMax) {
      const expected = expect('wholeRange', { min: nextId, max: idMax })
      return refuse('invalid', { field: 'id', value: request.id, ...expecting(expected) })
    }
    if (this.#members().length >= limits.membersMax)
      return refuse('membersExceeded', { max: limits.membersMax })
    return this.#change(
      addChange(request, by),
      ({ learners, voters }) => learners.includes(request.id) || voters.includes(request.id),
    )
  }

  async #promote(id: number, by: string): Promise<Result> {
    const raft = this.#replica()!.raft
    const progress = raft.status().progress.find((one) => one.id === id)
    if (!progress) return refuse('unknownMember', { id })
    if (!progress.isLearner) return DONE
    const lag = raft.lastIndex - progress.match
    const isThere = progress.isActive && this.#isConnected(id) && progress.state === 'replicate'
    if (!isThere || lag > CAUGHT_UP_LAG) return refuse('notCaughtUp', { id, lag })
    const mark = { id, ...this.#startOf(id), lastIndex: progress.match }
    return this.#change(promoteChange(mark, by), (conf) => conf.voters.includes(id))
  }

  async #remove(id: number, by: string): Promise<Result> {
    if (id === this.#replica()!.raft.id && this.successor() !== undefined) {
      // A leader that is asked to remove itself transfers leadership instead, and the requester repeats the request at
      // the new leader. Otherwise the leader could leave before any other member has learned that the removal is
      // committed.
      await this.#handOvers.insist(undefined, { reason: 'asked', by })
      if (!this.#replica()!.isServing) return refuse('notLeader')
    }
    // Read the list of members only after any attempt to transfer leadership, because other members may have been
    // removed during the attempt.
    const { voters, learners } = this.#replica()!.confState
    if (!voters.includes(id) && !learners.includes(id)) return refuse('unknownMember', { id })
    if (voters.length === 1 && voters[0] === id) return refuse('lastVoter', { id })
    return this.#change(
      removeChange(id, this.#clock.wallMs(), by),
      (conf) => !conf.voters.includes(id) && !conf.learners.includes(id),
    )
  }

  /**
   * Transfers leadership at an administrator's request. If another member is configured as the preferred leader, the
   * target is first marked as `chosen` in the ledger, so that the new leader does not pass leadership on to the
   * preferred member.
   */
  async #transfer(to: number | undefined, by: string): Promise<Result> {
    const members = this.#members()
    const isAgainstPreference =
      members.some(({ preferred }) => preferred) && members.some((one) => one.id === to && !one.preferred)
    if (to === undefined || !isAgainstPreference) return this.#handOvers.insist(to, { reason: 'asked', by })
    const stored = await this.propose({ op: 'member.declared', id: to, chosen: true })
    if (!stored.ok) return stored
    const result = await this.#handOvers.insist(to, { reason: 'asked', by })
    if (!result.ok) this.#replica()!.proposeDuty({ op: 'member.declared', id: to, chosen: false })
    return result
  }

  async #declare(request: Extract<AdminRequest, { op: 'member.declare' }>, by: string): Promise<Result> {
    const { id, witness, preferred } = request
    const member = this.#members().find((one) => one.id === id)
    if (member === undefined) return refuse('unknownMember', { id })
    if (preferred && (witness ?? member.witness)) return refuse('memberWitness', { id, name: member.name })
    const refusal = witness && !member.witness ? this.#refuseLastLeader(id) : undefined
    return refusal ?? this.propose({ ...request, op: 'member.declared', by })
  }

  /** Returns a refusal if member `id` is the last member that can lead, or undefined if another member can lead. */
  #refuseLastLeader(id: number): Result | undefined {
    const { voters } = this.#replica()!.confState
    const others = this.#members().filter(
      (one) => one.id !== id && !one.drained && !one.witness && voters.includes(one.id),
    )
    if (voters.includes(id) && others.length === 0) return refuse('lastVoter', { id })
    if (voters.includes(id) && this.#mayLead(id) && !others.some((one) => this.#mayLead(one.id)))
      return refuse('lastVoter', { id, othersLack: 'hardlock' })
    return undefined
  }

  async #drain(id: number, forMs: number, by: string): Promise<Result> {
    const refusal = this.#refuseLastLeader(id)
    if (refusal !== undefined) return refusal
    const result = await this.#setDrained({ id, drained: true, forMs, by })
    if (!result.ok || this.#replica()!.raft.id !== id || !this.#replica()!.isServing) return result
    const moved = await this.#handOvers.insist(undefined, { reason: 'drained', by })
    return moved.ok ? DONE : moved
  }

  async #plan({ id, atMs }: Extract<AdminRequest, { op: 'leader.plan' }>, by: string): Promise<Result> {
    const member = this.#members().find((one) => one.id === id)
    if (member === undefined) return refuse('unknownMember', { id })
    const nowMs = this.#clock.wallMs()
    if (atMs !== 0 && (atMs <= nowMs || atMs > nowMs + PLAN_MAX_MS)) {
      const expected = expect('soon')
      return refuse('invalid', { field: 'atMs', value: atMs, ...expecting(expected) })
    }
    return this.propose({ op: 'leader.planned', id, atMs, by })
  }

  async #setDrained(drain: Omit<RequestOf<'member.drained'>, 'op'>): Promise<Result> {
    const { id } = drain
    if (!this.#members().some((member) => member.id === id)) return refuse('unknownMember', { id })
    return this.propose({ ...drain, op: 'member.drained' })
  }

  async #change(change: ConfChange, isDone: (conf: ConfState) => boolean): Promise<Result> {
    const replica = this.#replica()!
    const proposed = replica.proposeConfChange(change)
    if (!proposed.ok) return refuse('busy', { reason: proposed.reason })
    const index = replica.raft.lastIndex
    return this.#outcomes.until(() => {
      const now = this.#replica()!
      if (now.applied < index) return undefined
      // Check that the membership change really took effect. Raft replaces a change with an empty entry if it was
      // proposed while another change was pending.
      return isDone(now.confState) ? DONE : refuse('changePending')
    })
  }
}
