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

/** Raft's messages on their way between the core and the other members. */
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
  /** The newest term that a candidate has told of while this node had no vote. */
  #toldTerm = 0

  constructor(options: {
    self: NodeId
    hub: PeerHub
    /** Without it, each heartbeat is answered. */
    answers?: HeartbeatAnswers
    log: OwnLog
    histories: Histories
    storing: Storing
    snapshots: SnapshotSender
    replica: () => Replica | undefined
    /** False while this node has no vote: it lost what it had, or is not known to have it all. */
    mayVote: () => boolean
    /** Whether it may vote for a candidate all the same; `term`: of a real vote. */
    mayVoteFor: (end: LogEnd, term: number | undefined) => boolean
    /** The newest term that another member has told of in a greeting. */
    newestTerm: () => number
    /** Raft has seen this pre-vote. */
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

  /** Messages of one turn to one member, in one write. */
  send(to: NodeId, messages: readonly Message[], kind: FrameKind = FrameKind.raft): void {
    // Another history: neither side takes anything of the other.
    if (this.#histories.isForked(to)) return this.#replica()?.raft.reportUnreachable(to)
    if (this.#answers?.maySkip(messages)) return
    const bodies: Uint8Array[][] = []
    for (const message of withoutRepeats(messages)) {
      if (message.type === 'snapshot') this.#snapshots.send(message)
      else if (message.type === 'append') {
        const point = this.#log.point(message.index)
        // What was replaced here since, by a later leader, is nobody's any more.
        if (point?.term === message.logTerm) bodies.push(encodePeerMessage({ ...message, sum: point.sum }))
      } else if (isPeerMessage(message)) bodies.push(encodePeerMessage(message))
    }
    if (bodies.length > 0 && !this.#hub.send(to, kind, bodies)) {
      this.#replica()?.raft.reportUnreachable(to)
    }
  }

  /**
   * A member is trusted to be one, not to be right: what cannot be true is refused before anything is stored.
   *
   * @throws an error that says why, on bytes that are not a message, or on one that no member sends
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

  /** Gives a candidate the entries that it lacks for this node's vote. */
  sendTail(request: VoteRequest): void {
    const tail = this.#replica()?.raft.tailFor(request)
    if (tail !== undefined) this.send(tail.to, [tail], FrameKind.logTail)
  }

  /** Takes such entries, and stands again. @throws as `receive` does */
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

  /** Whether a message may reach Raft: it is of this node's own history, as far as the logs can tell. */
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
        // A leader gets no append that could end its doubt: it sees what the doubted member has stored.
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
   * What a snapshot would be to this node; without a core it takes none.
   *
   * @throws an error that says why, if no member sends it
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
    const why = raft.contradiction(this.#install(offer))
    if (why !== undefined) throw new RangeError(why)
    return at.index > raft.commit ? 'new' : 'known'
  }

  /** A snapshot has arrived whole. False: Raft has no use for it. */
  receiveSnapshot(snapshot: ReceivedSnapshot): boolean {
    const replica = this.#replica()
    const { meta } = snapshot
    const message = this.#install(snapshot)
    // What was true when it was offered may not be any more.
    if (!replica || replica.raft.contradiction(message) !== undefined) return false
    if (this.judgeSnapshot(snapshot) !== 'new') return false
    if (!this.#mayVote()) this.#recallTerm(replica, snapshot.from)
    this.#storing.hold(snapshot)
    replica.step(message)
    if (replica.raft.pendingSnapshot === meta.index) return true
    this.#storing.release(snapshot)
    // The log had all of it already, and only learnt that it is committed.
    return replica.raft.commit >= meta.index
  }

  #install({ from, term, meta }: SnapshotOffer): InstallSnapshot {
    const { index, confState } = meta
    const snapshot = { index, term: meta.term, confState, data: new Uint8Array(0) }
    return { type: 'snapshot', from, to: this.#self, term, snapshot }
  }

  /**
   * A node that lost what it had has also forgotten terms. It takes over the newest one that it hears of, from anybody:
   * else it would acknowledge entries of a leader that was replaced, and help it to replace what is committed.
   */
  #recallTerm(replica: Replica, from: NodeId, told = 0): void {
    // The core takes terms from members that it knows: what somebody else says is kept for the next message.
    this.#toldTerm = Math.max(this.#toldTerm, told)
    const term = Math.max(this.#toldTerm, this.#newestTerm())
    if (term <= replica.raft.term || isFarAhead(replica.raft, term)) return
    // An answer that nobody waits for: Raft takes the term from it, and nothing else.
    replica.step({ type: 'heartbeatResponse', from, to: this.#self, term, context: '' })
  }

  /**
   * What a node without a vote may hear: a vote that it gave before it lost its memory must not be given
   * again, and a leader that does not know yet what was lost may tell a commit index beyond its log.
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
    // Who only asks for promises has not entered the next term yet.
    this.#recallTerm(replica, from, type === 'vote' ? term : term - 1)
    return undefined
  }
}

function checkTerm(raft: RawNode, term: number): void {
  if (isFarAhead(raft, term)) throw new RangeError(`term ${term} is far above this node's ${raft.term}`)
}

/** One that holds nothing yet may join a cluster of any age. */
function isFarAhead(raft: RawNode, term: number): boolean {
  return raft.commit > 0 && term > raft.term + limits.termsAheadMax
}
