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
import { type HandOverReason, HandOvers, type SuccessorLines, type Successors } from './hand-overs.ts'
import { type ActivationAdmin, type HardlocksOfMembers, LicenseAdmin } from './license-admin.ts'
import { DONE, Outcomes, refuse } from './outcomes.ts'

/** A learner this close behind the leader may become a voter. */
const CAUGHT_UP_LAG = 1_000
/** Whoever plans further ahead has forgotten it by then. */
const PLAN_MAX_MS = 30 * 86_400_000

/**
 * The requests of administrators to a cluster: members, leadership, drain (`tranca member|promote|drain`), and those about
 * licenses. Only the leader does them, and each answer comes when the change is applied.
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
    /** How long a change may take before its outcome is called unknown. */
    timeoutMs: number
    /** Which start of a member runs, as it last said itself. */
    startOf: (id: number) => { starts: number; run: string }
    isConnected: (id: number) => boolean
    /** Whether the disk of a member finishes no write. */
    isHung?: (id: number) => boolean
    hardlocks: HardlocksOfMembers
    /** Whose license keys are accepted. */
    vendor: Vendor | undefined
    /** What tokens of borrowed units are signed with. */
    borrowKey: BorrowKey | undefined
    lines?: SuccessorLines
    successors?: Successors | undefined
    /** Tells clients who will lead. Gives the time in ms that they need to connect there. */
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

  /** Gives leadership away if somebody can take it. */
  handOver(reason: HandOverReason, to?: number): Promise<void> {
    return this.#handOvers.handOver(reason, to)
  }

  /** Whether the member could lead now, with all that follows the leader. */
  suits(id: number): boolean {
    return this.#handOvers.suits(id)
  }

  /** The member that leadership is best handed to, if there is one. */
  successor(): number | undefined {
    return this.#handOvers.successor()
  }

  /** Writes to the log; the answer comes when it is applied. */
  propose(command: DutyRequest): Promise<Result> {
    return this.#outcomes.propose(command)
  }

  /** `by`: who asks, for people: it stands in the ledger's events. `isAdmin`: false for a program that asks for its token. */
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
    // What others remember of a member goes by its id: it is never used again for another one.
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
      // A leader that removes itself may be the only one who knows that this is committed, and leave with it. Removed by
      // another one, it takes along nothing that the others need. Whoever asked finds that one.
      await this.#handOvers.insist(undefined, { reason: 'asked', by })
      if (!this.#replica()!.isServing) return refuse('notLeader')
    }
    // Not before: others may have been removed meanwhile.
    const { voters, learners } = this.#replica()!.confState
    if (!voters.includes(id) && !learners.includes(id)) return refuse('unknownMember', { id })
    if (voters.length === 1 && voters[0] === id) return refuse('lastVoter', { id })
    return this.#change(
      removeChange(id, this.#clock.wallMs(), by),
      (conf) => !conf.voters.includes(id) && !conf.learners.includes(id),
    )
  }

  /** The choice of an administrator wins over the preference. The next leader reads it in the ledger. */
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

  /** A refusal if no other member would be left to lead. */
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
      // A change that came while another was pending is replaced by an empty entry; the other one is not this one.
      return isDone(now.confState) ? DONE : refuse('changePending')
    })
  }
}
