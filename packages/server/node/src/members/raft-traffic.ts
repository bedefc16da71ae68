import type { InstallSnapshot, Message, NodeId, RawNode, VoteRequest } from '@tranca/raft-ts'
import { limits } from '../limits.ts'
import { FrameKind } from '../peers/frames.ts'
import type { HeartbeatAnswers } from '../peers/heartbeat-answers.ts'
import type { PeerHub } from '../peers/peer-hub.ts'
import { decodePeerMessage, encodePeerMessage, isPeerMessage, type PeerMessage } from '../peers/raft-codec.ts'
import { withoutRepeats } from '../peers/repeats.ts'
import type { SnapshotSender } from '../peers/snapshot-transfer.ts'
import type { Replica } from '../replica/replica.ts'
import type { ReceivedSnapshot, SnapshotOffer, Storing } from '../replica/storing.ts'
import type { Histories } from './histories.ts'
import type { LogEnd } from './log-end.ts'
import { compareAppend, type OwnLog } from './log-points.ts'

/**
 * Carries messages between this node's Raft core and the other members, and validates incoming messages before Raft
 * sees them.
 */
export class RaftTraffic {
  readonly #self: NodeId
  readonly #hub: PeerHub
  readonly #answers: HeartbeatAnswers | undefined
  readonly #log: OwnLog
  readonly #histories: Histories
  readonly #storing: Storing
  readonly #snapshots: SnapshotSender
  readonly #replica: () => Replica | undefined
  readonly #mayVote: () => boolean
  readonly #mayVoteFor: (end: LogEnd, term: number | undefined) => boolean
  readonly #newestTerm: () => number
  readonly #preVoted: (request: VoteRequest) => void
  readonly #failed: (error: Error) => void
  /** The newest term that this node has seen in a candidate's request while this node had no right to vote. */
  #reportedTerm = 0

  constructor(options: {
    self: NodeId
    hub: PeerHub
    /** The policy that lets an idle follower skip some heartbeat responses. If absent, every heartbeat is answered. */
    answers?: HeartbeatAnswers
    log: OwnLog
    histories: Histories
    storing: Storing
    snapshots: SnapshotSender
    replica: () => Replica | undefined
    /**
     * Returns false while this node has no right to vote, because it has lost data or is not yet confirmed to have all
     * its data.
     */
    mayVote: () => boolean
    /**
     * Returns true if this node, which has no regular right to vote, may still vote for a candidate whose log ends at
     * `end`. `term` is the term of a real vote, and undefined for a pre-vote.
     */
    mayVoteFor: (end: LogEnd, term: number | undefined) => boolean
    /** Returns the newest Raft term that another member has reported in a handshake. */
    newestTerm: () => number
    /** Called after Raft has processed a pre-vote request from another member. */
    preVoted: (request: VoteRequest) => void
    failed: (error: Error) => void
  }) {
    this.#self = options.self
    this.#hub = options.hub
    this.#answers = options.answers
    this.#log = options.log
    this.#histories = options.histories
    this.#storing = options.storing
    this.#snapshots = options.snapshots
    this.#replica = options.replica
    this.#mayVote = options.mayVote
    this.#mayVoteFor = options.mayVoteFor
    this.#newestTerm = options.newestTerm
    this.#preVoted = options.preVoted
    this.#failed = options.failed
  }

  /** Sends the Raft messages from one turn of the event loop to one member, in a single write. */
  send(to: NodeId, messages: readonly Message[], kind: FrameKind = FrameKind.raft): void {
    // Send nothing to a member whose log has forked from this node's log. Neither side accepts anything from the other.
    if (this.#histories.isForked(to)) return this.#replica()?.raft.reportUnreachable(to)
    if (this.#answers?.maySkip(messages)) return
    const bodies: Uint8Array[][] = []
    for (const message of withoutRepeats(messages)) {
      if (message.type === 'snapshot') this.#snapshots.send(message)
      else if (message.type === 'append') {
        const point = this.#log.point(message.index)
        // Send the append, with the log's checksum, only if its preceding entry is still in the log. If a later leader
        // has replaced that entry, the append is obsolete.
        if (point?.term === message.logTerm) bodies.push(encodePeerMessage({ ...message, sum: point.sum }))
      } else if (isPeerMessage(message)) bodies.push(encodePeerMessage(message))
    }
    if (bodies.length > 0 && !this.#hub.send(to, kind, bodies)) {
      this.#replica()?.raft.reportUnreachable(to)
    }
  }

  /**
   * Validates a Raft message from a member, and passes it to Raft. The sender's identity is trusted, but not the
   * content: an impossible message is refused before anything is stored.
   *
   * @throws an error with the reason, if the bytes are not a message, or are a message that no correct member sends
   */
  receive(from: NodeId, bytes: Buffer): void {
    const message = this.#decode(from, bytes)
    const replica = this.#replica()
    if (!replica) return
    const { raft } = replica
    checkTerm(raft, message.term)
    if (!this.#mayTake(message, replica)) return
    const heard = this.#mayVote() ? message : this.#withoutVote(message, replica)
    if (!heard) return
    const why = raft.contradiction(heard)
    if (why !== undefined) throw new RangeError(why)
    if (heard.type === 'append') for (const entry of heard.entries) replica.check(entry)
    try {
      replica.step(heard)
      if (heard.type === 'preVote') this.#preVoted(heard)
    } catch (error) {
      this.#failed(error as Error)
    }
  }

  /**
   * Sends a candidate the log entries that it lacks to get this node's vote, if this node's log extends the candidate's
   * log.
   */
  sendTail(request: VoteRequest): void {
    const tail = this.#replica()?.raft.tailFor(request)
    if (tail !== undefined) this.send(tail.to, [tail], FrameKind.logTail)
  }

  /**
   * Appends the log entries that a voter has sent because this candidate lacked them, and starts the election again.
   *
   * @throws an error with the reason, if the bytes are not a valid append
   */
  receiveTail(from: NodeId, bytes: Buffer): void {
    const tail = this.#decode(from, bytes)
    if (tail.type !== 'append')
      throw new RangeError(`a ${tail.type} as the tail of a log, expected an append`)
    const replica = this.#replica()
    if (replica?.raft.leader !== 0 || this.#histories.isInDoubt || !this.#mayTake(tail, replica)) return
    const why = replica.raft.contradiction(tail)
    if (why !== undefined) throw new RangeError(why)
    for (const entry of tail.entries) replica.check(entry)
    try {
      if (replica.raft.takeTail(tail)) replica.campaign()
    } catch (error) {
      this.#failed(error as Error)
    }
  }

  #decode(from: NodeId, bytes: Buffer): PeerMessage {
    const message = decodePeerMessage(bytes)
    if (message.from === from && message.to === this.#self) return message
    throw new RangeError(`a message from ${message.from} to ${message.to}, sent by ${from} to ${this.#self}`)
  }

  /**
   * Returns true if a message may be passed to Raft. Messages from a member with a forked log are dropped. While this
   * node suspects that the cluster has lost data, it also drops appends, heartbeats and vote requests.
   */
  #mayTake(message: PeerMessage, replica: Replica): boolean {
    const { from } = message
    const histories = this.#histories
    if (histories.isForked(from)) return false
    if (message.type === 'append' && (message.term >= replica.raft.term || histories.isInDoubt)) {
      const finding = compareAppend(this.#log, this.#storing.commit, message)
      if (finding.kind === 'fork') {
        histories.found(from, finding.index)
        return false
      }
      if (finding.whole) histories.proved(from)
    }
    if (!histories.isInDoubt) return true
    switch (message.type) {
      case 'appendResponse': {
        // On a leader, use a member's acknowledgment to end the suspicion that the member has lost data. A follower
        // gets such proof from the appends that it receives, but a leader receives none.
        const isOwnLog = replica.leadership.role === 'leader' && message.term === replica.raft.term
        if (isOwnLog && !message.reject) histories.acknowledged(from, message.index)
        return true
      }
      case 'append':
      case 'heartbeat':
        histories.ask()
        return false
      case 'vote':
      case 'preVote':
        return false
      default:
        return true
    }
  }

  /**
   * Classifies a snapshot that a member offers: `new` if it is ahead of this node's commit index, `known` if it is not,
   * or `refused`. A node whose Raft core has not started refuses every snapshot.
   *
   * @throws an error with the reason, if no correct member would send this offer
   */
  judgeSnapshot(offer: SnapshotOffer): 'new' | 'known' | 'refused' {
    const raft = this.#replica()?.raft
    if (!raft) return 'refused'
    checkTerm(raft, offer.term)
    const { from, meta: at } = offer
    const own = this.#log.point(at.index)
    const isOther = own !== undefined && (own.term !== at.term || own.sum !== at.sum)
    if (isOther && (own.term === at.term || at.index <= this.#storing.commit)) {
      this.#histories.found(from, at.index)
    }
    if (!this.#histories.mayInstall(from)) return 'refused'
    const why = raft.contradiction(this.#snapshotMessage(offer))
    if (why !== undefined) throw new RangeError(why)
    return at.index > raft.commit ? 'new' : 'known'
  }

  /** Passes a completely received snapshot to Raft. Returns false if the snapshot is refused or not needed. */
  receiveSnapshot(snapshot: ReceivedSnapshot): boolean {
    const replica = this.#replica()
    const { meta } = snapshot
    const message = this.#snapshotMessage(snapshot)
    // Check the snapshot again, because this node's state may have changed since the snapshot was offered.
    if (!replica || replica.raft.contradiction(message) !== undefined) return false
    if (this.judgeSnapshot(snapshot) !== 'new') return false
    if (!this.#mayVote()) this.#recallTerm(replica, snapshot.from)
    this.#storing.hold(snapshot)
    replica.step(message)
    if (replica.raft.pendingSnapshot === meta.index) return true
    this.#storing.release(snapshot)
    // Raft did not install the snapshot. Report success if the log already had all its entries, and the snapshot only
    // advanced the commit index.
    return replica.raft.commit >= meta.index
  }

  #snapshotMessage({ from, term, meta }: SnapshotOffer): InstallSnapshot {
    const { index, confState } = meta
    const snapshot = { index, term: meta.term, confState, data: new Uint8Array(0) }
    return { type: 'snapshot', from, to: this.#self, term, snapshot }
  }

  /**
   * Raises this node's term to the newest term that any node has reported. A node that has lost data has also forgotten
   * terms. Without this step it could acknowledge entries from a deposed leader, and help that leader to overwrite
   * committed entries.
   */
  #recallTerm(replica: Replica, from: NodeId, reportedTerm = 0): void {
    // Save the reported term, so that this node can still adopt it when the next message arrives. Raft adopts a term
    // only from a member in its configuration, and the current sender may not be one.
    this.#reportedTerm = Math.max(this.#reportedTerm, reportedTerm)
    const term = Math.max(this.#reportedTerm, this.#newestTerm())
    if (term <= replica.raft.term || isFarAhead(replica.raft, term)) return
    // Pass Raft a synthetic heartbeat response. Raft adopts the term from this message, and ignores the rest.
    replica.step({ type: 'heartbeatResponse', from, to: this.#self, term, context: '' })
  }

  /**
   * Filters a message for a node that has lost data and has no right to vote. Vote requests are normally dropped,
   * because the node may have voted in that term before the loss. A heartbeat's commit index is capped, because a
   * leader that is unaware of the loss may send an index beyond the end of this log.
   */
  #withoutVote(message: PeerMessage, replica: Replica): PeerMessage | undefined {
    const { from, term, type } = message
    if (type !== 'vote' && type !== 'preVote') {
      this.#recallTerm(replica, from)
      const { commit } = replica.raft
      return type === 'heartbeat' ? { ...message, commit: Math.min(message.commit, commit) } : message
    }
    const end = { lastTerm: message.logTerm, lastIndex: message.index }
    if (this.#mayVoteFor(end, type === 'vote' ? term : undefined)) return message
    // Adopt the candidate's term without voting. For a pre-vote use `term - 1`, because the candidate has not yet
    // entered the term that it names.
    this.#recallTerm(replica, from, type === 'vote' ? term : term - 1)
    return undefined
  }
}

function checkTerm(raft: RawNode, term: number): void {
  if (isFarAhead(raft, term)) throw new RangeError(`term ${term} is far above this node's ${raft.term}`)
}

/**
 * Returns true if `term` is implausibly far above this node's term. A node with no committed entries accepts any term,
 * because it may be joining a cluster of any age.
 */
function isFarAhead(raft: RawNode, term: number): boolean {
  return raft.commit > 0 && term > raft.term + limits.termsAheadMax
}
