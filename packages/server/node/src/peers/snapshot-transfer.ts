import type { Ledger } from '@tranca/ledger'
import type { InstallSnapshot, NodeId } from '@tranca/raft-ts'
import {
  type IncomingSnapshot,
  isDiskFailure,
  type NodeStorage,
  type OutgoingSnapshot,
  type Row,
} from '@tranca/storage'
import type { Sentence } from '@tranca/tool/sentences'
import { Packr } from 'msgpackr'
import type { Logger } from 'pino'
import { z } from 'zod'
import type { Clock } from '../environment/clock.ts'
import type { Stream } from '../environment/transport.ts'
import { limits } from '../limits.ts'
import type { Part } from '../parts/part.ts'
import type { Leadership } from '../replica/replica.ts'
import type { ReceivedSnapshot, SnapshotOffer } from '../replica/storing.ts'
import { say } from '../texts/reports.ts'
import { FrameKind, PeerFrameReader, peerFrame } from './frames.ts'
import { beatFrame, KeepAlive, type KeepAliveTiming } from './keep-alive.ts'
import type { PeerHub } from './peer-hub.ts'

/*
 * The possible results of a snapshot transfer; the array index is the code in `snapshotResult`. A snapshot uses a
 * separate connection, so that it delays no other message. The frames are:
 *
 *     sender:   snapshotHello, snapshotBegin {term, meta}, snapshotChunk*, snapshotEnd
 *     receiver: snapshotResult (0: refused; 1: passed to Raft; 2: the receiver already has all of its data)
 */
const snapshotResults = ['refused', 'taken', 'known'] as const

type SnapshotResult = (typeof snapshotResults)[number]

const packr = new Packr({ useRecords: false, variableMapSize: true })

const ids = z.array(z.int().min(1)).max(64)
const beginSchema = z.object({
  term: z.int().min(0).max(limits.termMax),
  meta: z.object({
    index: z.int().min(0).max(limits.indexMax),
    term: z.int().min(0).max(limits.termMax),
    confState: z.object({
      voters: ids,
      votersOutgoing: ids,
      learners: ids,
      learnersNext: ids,
      autoLeave: z.boolean(),
    }),
    rows: z.int().min(0),
    digest: z.string().max(128),
    sum: z.int().min(0),
  }),
})

/**
 * Sends the last checkpoint as a Raft snapshot to members that are behind. At most one transfer to each member runs at
 * a time.
 */
export class SnapshotSender implements Part {
  readonly #hub: PeerHub
  readonly #storage: NodeStorage
  readonly #clock: Clock
  readonly #keepAliveTiming: KeepAliveTiming
  readonly #logger: Logger
  readonly #done: (to: NodeId, delivered: boolean) => void
  readonly #sending = new Set<NodeId>()
  readonly #streams = new Map<NodeId, Stream>()
  readonly #matchOf: (id: NodeId) => number
  /** The members that reported already having all data of a snapshot, each with its Raft match index at that time. */
  readonly #matchWhenKnown = new Map<NodeId, number>()
  readonly #stalledMembers = new Set<NodeId>()
  /**
   * The members that are catching up from a snapshot and need the log entries after it. Each has the index that it has
   * reached, and the time of its last progress.
   */
  readonly #catchingUp = new Map<NodeId, { index: number; sinceMs: number }>()

  constructor(options: {
    hub: PeerHub
    storage: NodeStorage
    clock: Clock
    keepAliveTiming: KeepAliveTiming
    logger: Logger
    /** Returns a member's Raft match index: how far the leader knows that member's log to be replicated. */
    matchOf: (id: NodeId) => number
    done: (to: NodeId, delivered: boolean) => void
  }) {
    this.#hub = options.hub
    this.#storage = options.storage
    this.#clock = options.clock
    this.#keepAliveTiming = options.keepAliveTiming
    this.#logger = options.logger
    this.#matchOf = options.matchOf
    this.#done = options.done
  }

  /**
   * The members that reported already having all data of a snapshot, but whose replication has made no progress since.
   */
  get stalledMembers(): readonly NodeId[] {
    return [...this.#stalledMembers].filter((id) => this.#matchWhenKnown.get(id) === this.#matchOf(id))
  }

  complaints(): Sentence[] {
    return this.stalledMembers.map((id) => say('snapshotInVain', { id }))
  }

  /**
   * Returns the log index after which entries must be kept for members that are catching up from a snapshot. Without
   * these entries, a slow member would need a new snapshot each time that it finished one, and would never catch up.
   */
  neededAfter(): number {
    const nowMs = this.#clock.nowMs()
    for (const [id, follower] of this.#catchingUp) {
      const index = Math.max(follower.index, this.#matchOf(id))
      if (index > follower.index || this.#sending.has(id)) this.#catchingUp.set(id, { index, sinceMs: nowMs })
      else if (nowMs - follower.sinceMs > limits.snapshotFollowMs) this.#catchingUp.delete(id)
    }
    return Math.min(...[...this.#catchingUp.values()].map(({ index }) => index))
  }

  send(message: InstallSnapshot): void {
    const { to } = message
    if (this.#sending.has(to)) return
    this.#sending.add(to)
    const match = this.#matchOf(to)
    if (this.#matchWhenKnown.get(to) !== match) this.#stalledMembers.delete(to)
    else if (!this.#stalledMembers.has(to)) return this.#pause(to, match)
    // Clear the member's stalled flag and send the snapshot. A stalled member (one that made no progress after its last
    // snapshot) has already waited for the retry delay, and its problem may have been fixed.
    this.#stalledMembers.delete(to)
    this.#send(message)
      .then(
        (delivered) => delivered,
        (error: unknown) => {
          this.#logger.warn({ peer: to, err: error }, 'snapshot could not be sent')
          return false
        },
      )
      .then((delivered) => {
        this.#sending.delete(to)
        if (!delivered) this.#catchingUp.delete(to)
        this.#done(to, delivered)
      })
      .catch((error: unknown) => this.#logger.error({ err: error }, 'snapshot report failed'))
  }

  /**
   * Delays the next snapshot for a member that reported already having the snapshot's data, but has made no progress.
   * Sending the snapshot again at once would cause an endless loop.
   */
  #pause(to: NodeId, match: number): void {
    this.#stalledMembers.add(to)
    this.#logger.error(
      { peer: to, match },
      'a member says that it has the whole snapshot, but it does not follow',
    )
    this.#clock.after(limits.snapshotInVainMs, () => {
      this.#sending.delete(to)
      this.#done(to, false)
    })
  }

  /**
   * Aborts the snapshot transfer to a member whose process has died. The connection itself reports no error if the
   * machine lost power.
   */
  gone(id: NodeId): void {
    this.#streams.get(id)?.close()
  }

  /**
   * Aborts all snapshot transfers when this member stops being the leader. No member accepts a snapshot from a replaced
   * leader, and the transfer would block the snapshot of the next leader.
   */
  leadershipChanged({ role }: Pick<Leadership, 'role'>): void {
    if (role === 'leader') return
    for (const stream of this.#streams.values()) stream.close()
    this.#matchWhenKnown.clear()
  }

  memberRemoved(id: NodeId): void {
    this.#matchWhenKnown.delete(id)
  }

  async #send(message: InstallSnapshot): Promise<boolean> {
    const snapshot = await this.#storage.openSnapshot()
    try {
      // Do not send a snapshot that does not list the receiver as a member, because the receiver would refuse it. The
      // checkpoint that includes the new member is still being written.
      const { voters, learners, learnersNext } = snapshot.meta.confState
      if (![...voters, ...learners, ...learnersNext].includes(message.to)) return false
      this.#catchingUp.set(message.to, { index: snapshot.meta.index, sinceMs: this.#clock.nowMs() })
      return await this.#stream(message, snapshot)
    } finally {
      await snapshot.close()
    }
  }

  async #stream(message: InstallSnapshot, snapshot: OutgoingSnapshot): Promise<boolean> {
    const { to, term } = message
    let failed = ''
    let wake: (() => void) | undefined
    let result: SnapshotResult | undefined
    let isOpen = false
    const stream = this.#hub.openStream(to, FrameKind.snapshotHello, (open) => {
      isOpen = true
      open.write(peerFrame(FrameKind.snapshotBegin, packr.pack({ term, meta: snapshot.meta })))
      wake?.()
    })
    if (!stream) return false
    this.#streams.set(to, stream)
    const frames = new PeerFrameReader()
    const keepAlive = new KeepAlive({
      clock: this.#clock,
      ...this.#keepAliveTiming,
      silenceMs: limits.helloTimeoutMs,
      beat: () => {
        if (isOpen && !stream.isFull) stream.write(beatFrame(this.#keepAliveTiming))
      },
      silent: () => {
        failed = 'silent'
        stream.close()
        wake?.()
      },
    })
    stream.onDrain = () => wake?.()
    stream.onClose = (code) => {
      failed = code === '' ? 'closed' : code
      wake?.()
    }
    stream.onData = (chunk) => {
      keepAlive.heard()
      try {
        frames.read(chunk, (kind, body) => {
          if (kind === FrameKind.beat) keepAlive.beaten(body)
          else if (kind === FrameKind.snapshotResult) result = snapshotResults[body[0] ?? 0] ?? 'refused'
        })
      } catch (error) {
        this.#logger.warn({ peer: to, err: error }, 'the answer of a peer to a snapshot cannot be understood')
        failed = 'malformed'
      }
      if (result !== undefined || failed !== '') wake?.()
    }
    const woken = () =>
      new Promise<void>((resolve) => {
        wake = resolve
      })
    try {
      while (!isOpen && failed === '') await woken()
      for await (const chunk of snapshot.chunks()) {
        if (failed !== '') return false
        stream.write(peerFrame(FrameKind.snapshotChunk, chunk))
        while (stream.isFull && failed === '') await woken()
      }
      stream.write(peerFrame(FrameKind.snapshotEnd, new Uint8Array(0)))
      while (result === undefined && failed === '') await woken()
      this.#logger.info(
        {
          peer: to,
          index: snapshot.meta.index,
          result,
          ...(failed !== '' && { failed }),
        },
        'snapshot sent',
      )
      if (result === 'known') this.#matchWhenKnown.set(to, this.#matchOf(to))
      else this.#matchWhenKnown.delete(to)
      return result === 'taken' || result === 'known'
    } finally {
      keepAlive.stop()
      this.#streams.delete(to)
      stream.close()
    }
  }
}

/** Receives a snapshot from a connection. Returns the handler to call for each frame of that connection. */
export function receiveSnapshot(options: {
  from: NodeId
  stream: Stream
  storage: NodeStorage
  clock: Clock
  keepAliveTiming: KeepAliveTiming
  logger: Logger
  /**
   * Decides, before anything is stored, whether an offered snapshot is new to this member, already known, or refused.
   *
   * @throws if the snapshot's metadata is impossible
   */
  judge: (offer: SnapshotOffer) => 'new' | 'known' | 'refused'
  /**
   * Builds a ledger from the rows of the snapshot.
   *
   * @throws if the rows are not a valid ledger
   */
  restore: (rows: Row[]) => Ledger
  /**
   * Called with the complete snapshot. Returns true if Raft has taken over the snapshot, and false if it must be
   * discarded.
   */
  onReceived: (snapshot: ReceivedSnapshot) => boolean
  /** Called if writing the snapshot to disk has failed. The member must stop, as after any other failed write. */
  failed: (error: Error) => void
}): (kind: FrameKind, body: Buffer) => void {
  const { from, stream, storage, clock, keepAliveTiming, logger } = options
  let incoming: IncomingSnapshot | undefined
  let term = 0
  let isOver = false
  let pending = 0
  // The promise chain that handles the snapshot's frames one after the other. The connection is paused during disk
  // writes.
  let work: Promise<void> = Promise.resolve()

  const end = async (taken: SnapshotResult): Promise<void> => {
    if (isOver) return
    isOver = true
    if (taken !== 'taken') await incoming?.abort()
    stream.write(peerFrame(FrameKind.snapshotResult, Buffer.from([snapshotResults.indexOf(taken)])))
  }
  const handle = async (kind: FrameKind, body: Buffer): Promise<void> => {
    if (isOver) return
    if (kind === FrameKind.snapshotBegin) {
      const begin = beginSchema.parse(packr.unpack(body))
      const judged = options.judge({ from, ...begin })
      // End the transfer if the snapshot is refused or this member already has its data. The second case is reported as
      // `known`, because the leader would resend a refused snapshot forever. The leader learns this member's log
      // position from the response to its next append.
      if (judged !== 'new') return end(judged)
      term = begin.term
      incoming = await storage.receiveSnapshot(begin.meta)
    } else if (kind === FrameKind.snapshotChunk && incoming) {
      await incoming.write(body)
    } else if (kind === FrameKind.snapshotEnd && incoming) {
      // Validate the whole snapshot now, because its installation cannot be undone once Raft has received it.
      const ledger = options.restore(await incoming.verify())
      await end(
        options.onReceived({ from, term, meta: incoming.meta, incoming, ledger }) ? 'taken' : 'refused',
      )
    } else {
      throw new Error(`unexpected frame of kind ${kind}`)
    }
  }
  // Close the connection if the sender is silent. Only one snapshot can be received at a time, so a sender that has
  // died must not block the next transfer.
  const keepAlive = new KeepAlive({
    clock,
    ...keepAliveTiming,
    silenceMs: limits.snapshotIdleMs,
    isBusy: () => pending > 0,
    beat: () => {
      if (!stream.isFull) stream.write(beatFrame(keepAliveTiming))
    },
    silent: () => {
      logger.warn({ peer: from }, 'snapshot given up: no more data came')
      stream.close()
    },
  })
  const closedBefore = stream.onClose
  stream.onClose = (code) => {
    closedBefore?.(code)
    keepAlive.stop()
    work = work
      .then(() => end('refused'))
      .catch((error: unknown) => {
        logger.warn({ err: error }, 'snapshot could not be dropped')
        if (isDiskFailure(error)) options.failed(error)
      })
  }
  return (kind, body) => {
    keepAlive.heard()
    if (kind === FrameKind.beat) return keepAlive.beaten(body)
    pending++
    stream.pause()
    work = work
      .then(() => handle(kind, body))
      .then(() => {
        if (--pending === 0) stream.resume()
      })
      .catch((error: unknown) => {
        logger.warn({ peer: from, err: error }, 'snapshot refused')
        if (isDiskFailure(error)) options.failed(error)
        stream.close()
      })
  }
}
