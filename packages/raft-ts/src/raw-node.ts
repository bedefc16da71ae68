import { entriesApplied } from './apply.ts'
import type { ConfChange } from './confchange/change.ts'
import { encodeConfChange } from './confchange/codec.ts'
import { type Config, resolveConfig } from './config.ts'
import { contradiction } from './contradiction.ts'
import { UsageError } from './errors.ts'
import { forwardTransfer } from './follower.ts'
import { inspect } from './inspect.ts'
import { checkInvariants, type HighWater } from './invariants.ts'
import { snapshotReported, transferLeader, unreachable } from './leader.ts'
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
import { stand, step, tick } from './step.ts'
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
 * One member of a Raft cluster as a value. It takes messages, ticks and proposals, and returns entries to store,
 * messages to send and entries to apply. It does nothing else: no I/O, no clock, no randomness. Not re-entrant.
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
  /** Entries may be applied before they are durable here. */
  readonly #appliesUnstable: boolean
  #previousHardState: HardState
  #previousSoftState: SoftState
  /** The reports that `advance` gives to the core on behalf of storage, in synchronous mode. */
  #onAdvance: Message[] = []
  #applyOnAdvance: readonly Entry[] = []
  #accepted = false
  readonly #highWater: HighWater = { term: 0, commit: 0, applied: 0 }

  /** @throws ConfigError that names the field; InvariantError if storage contradicts itself. */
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

  /** The leader of this term as far as known, or 0. */
  get leader(): NodeId {
    return this.#raft.leader
  }

  /** Of a follower that has a leader: the ticks since that leader's last message. */
  get silentTicks(): number {
    return this.#raft.electionElapsed
  }

  /**
   * Which of the next ticks is the first that matters, from 1: a leader's heartbeat or check of its quorum, or the one in which
   * a follower misses a heartbeat. The earlier ones may run late, but before the next `step`.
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

  /** Index of the snapshot that replaces the log and is not yet known to be stored, or 0. */
  get pendingSnapshot(): Index {
    return this.#raft.log.unstable.snapshot?.index ?? 0
  }

  /** A member has refused its vote in the current election, which may be lost though most have not answered. */
  get isRefused(): boolean {
    return [...this.#raft.tracker.votes.values()].includes(false)
  }

  /** A change of members is on its way, here at the leader: another one would pass without an effect. */
  get isChanging(): boolean {
    return this.#raft.pendingConfIndex > this.#raft.log.applied
  }

  /** The target of the leadership transfer, or 0. */
  get transferee(): NodeId {
    return this.#raft.transferee
  }

  /** One tick of time; call it at regular intervals. */
  tick(): void {
    tick(this.#raft)
  }

  /** Starts an election now (with a pre-vote, if configured), unless something forbids it. */
  campaign(): void {
    stand(this.#raft)
  }

  /** Proposes one entry. `ok` means accepted, not committed: the entry may still be lost together with its leader. */
  propose(data: Uint8Array): Result {
    return propose(this.#raft, [draftEntry('normal', data)])
  }

  /** Proposes several entries together: all are accepted or none. An empty list is allowed. */
  proposeMany(datas: readonly Uint8Array[]): Result {
    if (datas.length === 0) return OK
    const drafts: EntryDraft[] = new Array(datas.length)
    for (let i = 0; i < datas.length; i++) drafts[i] = draftEntry('normal', datas[i]!)
    return propose(this.#raft, drafts)
  }

  /**
   * Proposes a change of members. If another change is in progress, the leader puts an empty entry in its place. When
   * the entry is committed, decode it with `decodeConfChange` and call `applyConfChange`.
   */
  proposeConfChange(change: ConfChange): Result {
    const { type, data } = encodeConfChange(change)
    return propose(this.#raft, [draftEntry(type, data)])
  }

  /** Activates a committed change; returns the configuration that must be stored with the next snapshot. */
  applyConfChange(change: ConfChange): ConfState {
    return applyConfChange(this.#raft, change)
  }

  /**
   * Explains why no member that follows the protocol can send this message now; undefined if it can be valid. `step`
   * trusts its messages: check every message from a network here first, and drop it if it contradicts.
   */
  contradiction(message: Message): string | undefined {
    return contradiction(this.#raft, message)
  }

  /** A message has arrived, from another member or from this node's own storage threads. */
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
   * Requests a linearizable read named `context` (unique among the waiting reads, not empty). The answer is an item in
   * the `readStates` of a Ready. If leadership changes meanwhile, there is no answer: ask again after some time.
   */
  readIndex(context: string): Result {
    if (context === '') throw new UsageError('readIndex: the context is empty')
    return handleReadIndex(this.#raft, { type: 'readIndex', from: NONE, to: NONE, term: 0, context })
  }

  /**
   * Requests a transfer of leadership to `id`, here or, by a message, at the leader. Watch the role to see the result.
   */
  transferLeader(id: NodeId): void {
    if (this.#raft.role === 'leader') transferLeader(this.#raft, id)
    else if (this.#raft.role === 'follower') forwardTransfer(this.#raft, id)
  }

  /**
   * Tells a follower that its leader is gone. It may then vote at once, and starts an election as soon as it is asked
   * to. This does not affect the other members. It is ignored with lease reads, because it would break their promise.
   */
  forgetLeader(): void {
    const raft = this.#raft
    if (raft.role === 'follower' && raft.config.readOnly !== 'lease') raft.leader = NONE
  }

  /**
   * For a new leader that has proposed an entry: sends it also to the members whose first answer is still due. Otherwise
   * they get it a round trip later.
   */
  probeAgain(): void {
    if (this.#raft.role === 'leader') probeAgain(this.#raft)
  }

  /** Entries that this candidate lacks, for its `takeTail`; undefined: this log does not continue the candidate's. */
  tailFor(request: VoteRequest): Append | undefined {
    return tailFor(this.#raft, request)
  }

  /** Appends what a voter's `tailFor` gave. True: the log has grown, and this node should `campaign` again. */
  takeTail(tail: Append): boolean {
    return takeTail(this.#raft, tail)
  }

  /**
   * For a leader with `lazyCommit`: tells the members that do not know it yet that entries up to `index` are committed.
   */
  tellCommit(index: Index): void {
    if (this.#raft.role === 'leader') tellCommit(this.#raft, index)
  }

  /** The last message to `id` could not be delivered. */
  reportUnreachable(id: NodeId): void {
    unreachable(this.#raft, id)
  }

  /** A snapshot to `id` has arrived or has failed. Without this report the leader continues to wait. */
  reportSnapshot(id: NodeId, delivered: boolean): void {
    snapshotReported(this.#raft, id, delivered)
  }

  /**
   * Only for a leader: forgets how far the log of `id` had got, and probes it again. Use it for a member that returned
   * with less than it had acknowledged (an old disk). Otherwise the leader would wait for it in vain.
   *
   * Lowering `match` is safe: it is a lower limit of what a member has, and it is only used to commit more. Committed
   * entries stay committed. But the member's lost promises stay lost: an entry may now be on fewer disks than a quorum,
   * and its vote may be forgotten. So let the member rejoin without a vote (as a learner) until it has caught up. Also
   * make sure that no acknowledgment from before its loss can still arrive (for example, use a new connection), because
   * it would be accepted.
   */
  resetProgress(id: NodeId): void {
    const raft = this.#raft
    const progress = raft.tracker.get(id)
    if (raft.role !== 'leader' || id === raft.id || progress === undefined) return
    progress.restart(raft.log.lastIndex() + 1)
    sendAppend(raft, id)
  }

  /** Whether there is work for the caller. */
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

  /** Takes the pending work out of the node. In synchronous mode, `advance` must follow. */
  ready(): Ready {
    if (this.#accepted) throw new UsageError('ready: the last Ready was not advanced')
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

  /** For synchronous mode: everything that the last Ready requested is done. */
  advance(): void {
    if (this.#async) throw new UsageError('advance: with asyncStorageWrites, step the responses instead')
    if (!this.#accepted) throw new UsageError('advance: there is no Ready to advance')
    const raft = this.#raft
    const steps = this.#onAdvance
    const applied = this.#applyOnAdvance
    this.#onAdvance = []
    this.#applyOnAdvance = []
    this.#accepted = false
    for (let i = 0; i < steps.length; i++) step(raft, steps[i]!)
    entriesApplied(raft, applied)
  }

  /** The full status, with every member's progress; allocates. */
  status(): Status {
    return statusOf(this.#raft)
  }

  basicStatus(): BasicStatus {
    return basicStatusOf(this.#raft)
  }

  get confState(): ConfState {
    return this.#raft.tracker.confState()
  }

  /** For tests and simulation: sets the current election time-out, until the next change of role or term. */
  setRandomizedElectionTimeout(ticks: number): void {
    this.#raft.randomizedElectionTimeout = ticks
  }

  /** For explorers: everything that can influence the next step, as plain data. See `inspect.ts`. */
  inspect(): object {
    const { term, vote, commit } = this.#previousHardState
    const { leader, role } = this.#previousSoftState
    return { ...inspect(this.#raft), previous: [term, vote, commit, leader, role], accepted: this.#accepted }
  }

  /** Checks everything that must be true between two calls. @throws InvariantError */
  checkInvariants(): void {
    checkInvariants(this.#raft, this.#highWater)
  }

  #prepareAdvance(ready: Ready): void {
    const raft = this.#raft
    const steps = this.#onAdvance
    for (const m of raft.messagesAfterAppend) if (m.to === raft.id) steps.push(m)
    if (needsStorageAppendResponse(raft, ready)) steps.push(storageAppendResponse(raft, ready))
    this.#applyOnAdvance = ready.committedEntries
    this.#accepted = true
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
