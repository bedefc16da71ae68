import { entriesApplied } from './apply.ts'
import type { ConfChange } from './confchange/change.ts'
import { encodeConfChange } from './confchange/codec.ts'
import { type Config, resolveConfig } from './config.ts'
import { contradiction } from './contradiction.ts'
import { UsageError } from './errors.ts'
import { forwardTransfer } from './follower.ts'
import { inspect } from './inspect.ts'
import { checkInvariants, type HighWater } from './invariants.ts'
import { handleUnreachable, snapshotReported, transferLeader } from './leader.ts'
import { applyConfChange } from './membership.ts'
import { propose } from './proposal.ts'
import { Raft } from './raft.ts'
import { handleReadIndex } from './reads.ts'
import {
  isEmptyHardState,
  needsStorageAppend,
  needsStorageAppendResponse,
  type Ready,
  storageAppend,
  storageAppendResponse,
  storageApply,
} from './ready.ts'
import { probeAgain, sendAppend, tellCommit } from './replication.ts'
import { entriesSize } from './size.ts'
import { type BasicStatus, basicStatusOf, type Status, statusOf } from './status.ts'
import { startElection, step, tick } from './step.ts'
import { tailFor, takeTail } from './tail.ts'
import {
  type Append,
  type ConfState,
  draftEntry,
  type Entry,
  type EntryDraft,
  type HardState,
  type Index,
  isLocalThread,
  type Message,
  NONE,
  type NodeId,
  OK,
  type Result,
  type Role,
  refuse,
  type SoftState,
  type Term,
  type VoteRequest,
} from './types.ts'

/**
 * One member of a Raft cluster, as a pure state machine. It takes messages, ticks and proposals, and returns entries to
 * store, messages to send and entries to apply. It does no I/O, and has no clock or randomness of its own. It is not
 * re-entrant.
 *
 * @example
 * const node = new RawNode({ id: 1, electionTick: 10, heartbeatTick: 1, storage, random })
 * node.tick()
 * while (node.hasReady()) {
 *   const ready = node.ready()
 *   send(ready.messages)
 *   await disk.write(ready.hardState, ready.entries, ready.snapshot, ready.mustSync)
 *   send(ready.messagesAfterAppend)
 *   apply(ready.snapshot, ready.committedEntries)
 *   node.advance()
 * }
 */
export class RawNode {
  readonly #raft: Raft
  readonly #async: boolean
  /** True if committed entries may be given to the application before they are durable on this node. */
  readonly #appliesUnstable: boolean
  #previousHardState: HardState
  #previousSoftState: SoftState
  /**
   * The messages that the next `advance` call delivers to this node itself: its own votes and acknowledgments, and the
   * report that the write is done. Used only without `asyncStorageWrites`.
   */
  #onAdvance: Message[] = []
  #applyOnAdvance: readonly Entry[] = []
  #awaitsAdvance = false
  readonly #highWater: HighWater = { term: 0, commit: 0, applied: 0 }

  /**
   * Creates the node from `config` and the state in `config.storage`.
   * @throws ConfigError that names the invalid field; InvariantError if the stored state contradicts itself.
   */
  constructor(config: Config) {
    const resolved = resolveConfig(config)
    this.#raft = new Raft(resolved)
    this.#async = resolved.asyncStorageWrites
    this.#appliesUnstable = !resolved.asyncStorageWrites || resolved.applyUnstable
    this.#previousHardState = this.#raft.hardState
    this.#previousSoftState = this.#raft.softState
  }

  get id(): NodeId {
    return this.#raft.id
  }

  get role(): Role {
    return this.#raft.role
  }

  get term(): Term {
    return this.#raft.term
  }

  /** The id of the leader of the current term, or 0 if no leader is known. */
  get leader(): NodeId {
    return this.#raft.leader
  }

  /**
   * The number of ticks since the last message from the leader. The value has this meaning only on a follower that has
   * a leader.
   */
  get silentTicks(): number {
    return this.#raft.electionElapsed
  }

  /**
   * The number of ticks (at least 1) until the next tick that must run on time. On a leader, that tick sends a
   * heartbeat or checks the quorum; on a follower, it is the tick at which a heartbeat is overdue. The caller may delay
   * the ticks before that one, but must run them before the next `step` call.
   */
  get ticksUntilDue(): number {
    const { config, electionElapsed, heartbeatElapsed, leader, role } = this.#raft
    if (leader === 0) return 1
    const heartbeat = config.heartbeatTick - (role === 'leader' ? heartbeatElapsed : electionElapsed - 1)
    return Math.max(1, Math.min(heartbeat, config.electionTick - electionElapsed))
  }

  get commit(): Index {
    return this.#raft.log.committed
  }

  get applied(): Index {
    return this.#raft.log.applied
  }

  get lastIndex(): Index {
    return this.#raft.log.lastIndex()
  }

  get lastTerm(): Term {
    return this.#raft.log.lastTerm()
  }

  /**
   * The index of the received snapshot that replaces the log but is not yet known to be stored, or 0 if there is none.
   */
  get pendingSnapshot(): Index {
    return this.#raft.log.unstable.snapshot?.index ?? 0
  }

  /**
   * True if at least one member has refused its vote in the current election. The election may then be lost even though
   * most members have not responded.
   */
  get isRefused(): boolean {
    return [...this.#raft.tracker.votes.values()].includes(false)
  }

  /**
   * True on the leader while its log may contain a membership change that is not applied yet. Another change proposed
   * during this time would become an empty entry without an effect.
   */
  get isChanging(): boolean {
    return this.#raft.pendingConfIndex > this.#raft.log.applied
  }

  /** The id of the member to which leadership is being transferred, or 0 if there is no transfer. */
  get transferee(): NodeId {
    return this.#raft.transferee
  }

  /** Advances the node's logical clock by one tick. Call this method at regular intervals. */
  tick(): void {
    tick(this.#raft)
  }

  /**
   * Starts an election at once, with a pre-vote if `preVote` is set. Does nothing if this node already leads or may not
   * be elected.
   */
  campaign(): void {
    startElection(this.#raft)
  }

  /**
   * Proposes one entry. A result with `ok` means accepted, not committed: the entry can still be lost if the leader
   * fails.
   */
  propose(data: Uint8Array): Result {
    return propose(this.#raft, [draftEntry('normal', data)])
  }

  /** Proposes several entries together. Either all are accepted or none. An empty list is allowed. */
  proposeMany(datas: readonly Uint8Array[]): Result {
    if (datas.length === 0) return OK
    const drafts: EntryDraft[] = new Array(datas.length)
    for (let i = 0; i < datas.length; i++) drafts[i] = draftEntry('normal', datas[i]!)
    return propose(this.#raft, drafts)
  }

  /**
   * Proposes a membership change. If another change is in progress, the leader appends an empty entry instead. When the
   * entry is committed, decode it with `decodeConfChange` and call `applyConfChange`.
   */
  proposeConfChange(change: ConfChange): Result {
    const { type, data } = encodeConfChange(change)
    return propose(this.#raft, [draftEntry(type, data)])
  }

  /**
   * Activates a committed membership change. Returns the new configuration, which must be stored with the next
   * snapshot.
   */
  applyConfChange(change: ConfChange): ConfState {
    return applyConfChange(this.#raft, change)
  }

  /**
   * Returns the reason why no member that follows the protocol can send `message` at this moment, or undefined if the
   * message can be valid. `step` does not validate messages. So pass each message from the network to this method
   * first, and drop the message if a reason is returned.
   */
  contradiction(message: Message): string | undefined {
    return contradiction(this.#raft, message)
  }

  /** Processes a message from another member, or from this node's own storage threads. */
  step(message: Message): Result {
    switch (message.type) {
      case 'storageAppend':
      case 'storageApply':
        return refuse('localMessage')
      case 'storageAppendResponse':
      case 'storageApplyResponse':
        if (!isLocalThread(message.from)) return refuse('localMessage')
        break
      case 'appendResponse':
      case 'heartbeatResponse':
      case 'voteResponse':
      case 'preVoteResponse':
      case 'readIndexResponse':
        if (this.#raft.tracker.get(message.from) === undefined) return refuse('peerNotFound')
        break
      default:
    }
    return step(this.#raft, message)
  }

  /**
   * Requests a linearizable read. `context` identifies the read; it must be non-empty, and unique among the waiting
   * reads. The response is an item in the `readStates` of a later `Ready`. If the leader changes meanwhile, no response
   * arrives, so retry after a timeout.
   */
  readIndex(context: string): Result {
    if (context === '') throw new UsageError('readIndex: the context is empty')
    return handleReadIndex(this.#raft, { type: 'readIndex', from: NONE, to: NONE, term: 0, context })
  }

  /**
   * Requests a transfer of leadership to member `id`. A leader starts the transfer itself, and a follower forwards the
   * request to its leader. Watch `role` to see the result.
   */
  transferLeader(id: NodeId): void {
    if (this.#raft.role === 'leader') transferLeader(this.#raft, id)
    else if (this.#raft.role === 'follower') forwardTransfer(this.#raft, id)
  }

  /**
   * Makes a follower forget its leader; call it when the leader is known to be down. The follower can then vote at
   * once, and starts an election as soon as it is asked to. The other members are not affected. The call is ignored
   * with lease-based reads, because it would break the lease.
   */
  forgetLeader(): void {
    const raft = this.#raft
    if (raft.role === 'follower' && raft.config.readOnly !== 'lease') raft.leader = NONE
  }

  /**
   * Sends an append at once to the members that have not yet answered the leader's probe. Call it when a new leader has
   * proposed an entry; without the call, these members receive the entry one round trip later.
   */
  probeAgain(): void {
    if (this.#raft.role === 'leader') probeAgain(this.#raft)
  }

  /**
   * Returns an append message with the entries that the candidate of `request` lacks, for the candidate's `takeTail`.
   * Returns undefined if this node's log does not extend the candidate's log.
   */
  tailFor(request: VoteRequest): Append | undefined {
    return tailFor(this.#raft, request)
  }

  /**
   * Appends the missing entries that a voter has sent to this pre-candidate (the result of the voter's `tailFor`).
   * Returns true if the log has grown; the caller should then call `campaign` again.
   */
  takeTail(tail: Append): boolean {
    return takeTail(this.#raft, tail)
  }

  /**
   * Sends the commit index to the members that were not yet informed that the entries up to `index` are committed. The
   * method is meant for a leader with `lazyCommit`.
   */
  tellCommit(index: Index): void {
    if (this.#raft.role === 'leader') tellCommit(this.#raft, index)
  }

  /** Reports to Raft that the last message to member `id` could not be delivered. */
  reportUnreachable(id: NodeId): void {
    handleUnreachable(this.#raft, id)
  }

  /**
   * Reports to Raft whether the snapshot for member `id` was delivered or has failed. Until this report, the leader
   * keeps replication to the member paused.
   */
  reportSnapshot(id: NodeId, delivered: boolean): void {
    snapshotReported(this.#raft, id, delivered)
  }

  /**
   * Makes the leader forget how much of the log member `id` has acknowledged, and probe the member again. Does nothing
   * on other roles. Use it for a member that has restarted with fewer entries than it had acknowledged (for example
   * from an old disk). Without the call, replication to that member would never resume.
   *
   * Lowering `match` is safe: `match` is a lower bound of the member's log, and is only used to commit more entries.
   * Committed entries stay committed. But the member's lost data stays lost: an entry may be on fewer disks than a
   * quorum, and the member may have forgotten its vote. So let the member rejoin as a learner until it has caught up.
   * Also make sure that no acknowledgment from before the loss can still arrive (for example, use a new connection),
   * because the leader would accept it.
   */
  resetProgress(id: NodeId): void {
    const raft = this.#raft
    const progress = raft.tracker.get(id)
    if (raft.role !== 'leader' || id === raft.id || progress === undefined) return
    progress.restart(raft.log.lastIndex() + 1)
    sendAppend(raft, id)
  }

  /** Returns true if `ready()` has work for the caller, such as messages to send or entries to store or apply. */
  hasReady(): boolean {
    const raft = this.#raft
    const { log } = raft
    return (
      raft.messages.length > 0 ||
      raft.messagesAfterAppend.length > 0 ||
      log.unstable.hasNextEntries ||
      log.hasNextCommitted(this.#appliesUnstable) ||
      this.#hardStateChanged() ||
      this.#softStateChanged() ||
      raft.readStates.length > 0 ||
      log.unstable.nextSnapshot() !== undefined
    )
  }

  /**
   * Returns the pending work and removes it from the node. Without `asyncStorageWrites`, the caller must call `advance`
   * after doing the work.
   */
  ready(): Ready {
    if (this.#awaitsAdvance) throw new UsageError('ready: the last Ready was not advanced')
    const raft = this.#raft
    const { log } = raft
    const hardChanged = this.#hardStateChanged()
    const entries = log.unstable.nextEntries()
    const previous = this.#previousHardState
    const messages = raft.messages
    const ready: Ready = {
      softState: this.#softStateChanged() ? raft.softState : undefined,
      hardState: hardChanged ? raft.hardState : undefined,
      readStates: raft.readStates,
      entries,
      snapshot: log.unstable.nextSnapshot(),
      committedEntries: log.nextCommitted(this.#appliesUnstable),
      messages,
      messagesAfterAppend: this.#async ? [] : raft.messagesAfterAppend.filter((m) => m.to !== raft.id),
      mustSync: entries.length > 0 || raft.vote !== previous.vote || raft.term !== previous.term,
    }
    if (this.#async) {
      if (needsStorageAppend(raft, ready)) messages.push(storageAppend(raft, ready))
      if (ready.committedEntries.length > 0) messages.push(storageApply(raft, ready.committedEntries))
    } else {
      this.#prepareAdvance(ready)
    }
    this.#accept(ready)
    return ready
  }

  /**
   * Reports that the caller has done all work of the last `Ready`. Call this method only without `asyncStorageWrites`.
   */
  advance(): void {
    if (this.#async) throw new UsageError('advance: with asyncStorageWrites, step the responses instead')
    if (!this.#awaitsAdvance) throw new UsageError('advance: there is no Ready to advance')
    const raft = this.#raft
    const steps = this.#onAdvance
    const applied = this.#applyOnAdvance
    this.#onAdvance = []
    this.#applyOnAdvance = []
    this.#awaitsAdvance = false
    for (let i = 0; i < steps.length; i++) step(raft, steps[i]!)
    entriesApplied(raft, applied)
  }

  /**
   * Returns the full status of this node, with the replication progress of every member. Each call allocates new
   * objects.
   */
  status(): Status {
    return statusOf(this.#raft)
  }

  basicStatus(): BasicStatus {
    return basicStatusOf(this.#raft)
  }

  get confState(): ConfState {
    return this.#raft.tracker.confState()
  }

  /**
   * Overrides the current random election timeout, until the next change of role or term. The method is meant for tests
   * and simulation.
   */
  setRandomizedElectionTimeout(ticks: number): void {
    this.#raft.randomizedElectionTimeout = ticks
  }

  /**
   * Returns, as plain data, all state that can influence the node's next step. The method is meant for test tools that
   * explore all states; see `inspect.ts`.
   */
  inspect(): object {
    const { term, vote, commit } = this.#previousHardState
    const { leader, role } = this.#previousSoftState
    return {
      ...inspect(this.#raft),
      previous: [term, vote, commit, leader, role],
      accepted: this.#awaitsAdvance,
    }
  }

  /**
   * Checks all Raft invariants that must hold between two calls to this node.
   * @throws InvariantError
   */
  checkInvariants(): void {
    checkInvariants(this.#raft, this.#highWater)
  }

  #prepareAdvance(ready: Ready): void {
    const raft = this.#raft
    const steps = this.#onAdvance
    for (const m of raft.messagesAfterAppend) if (m.to === raft.id) steps.push(m)
    if (needsStorageAppendResponse(raft, ready)) steps.push(storageAppendResponse(raft, ready))
    this.#applyOnAdvance = ready.committedEntries
    this.#awaitsAdvance = true
  }

  #accept(ready: Ready): void {
    const raft = this.#raft
    if (ready.softState !== undefined) this.#previousSoftState = ready.softState
    if (ready.hardState !== undefined) this.#previousHardState = ready.hardState
    if (ready.readStates.length > 0) raft.readStates = []
    raft.messages = []
    raft.messagesAfterAppend = []
    raft.log.unstable.acceptInProgress()
    const last = ready.committedEntries.at(-1)
    if (last !== undefined)
      raft.log.acceptApplying(last.index, entriesSize(ready.committedEntries), this.#appliesUnstable)
  }

  #softStateChanged(): boolean {
    const { role, leader } = this.#raft
    return role !== this.#previousSoftState.role || leader !== this.#previousSoftState.leader
  }

  #hardStateChanged(): boolean {
    const { term, vote, log } = this.#raft
    const previous = this.#previousHardState
    if (term === previous.term && vote === previous.vote && log.committed === previous.commit) return false
    return !isEmptyHardState(this.#raft.hardState)
  }
}
