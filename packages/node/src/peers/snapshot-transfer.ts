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
import { beatFrame, Lifeline, type Rhythm } from './lifeline.ts'
import type { PeerHub } from './peer-hub.ts'

/*
 * A snapshot travels on a stream of its own, so that it holds up nothing else:
 *
 *     sender:   snapshotHello, snapshotBegin {term, meta}, snapshotChunk*, snapshotEnd
 *     receiver: snapshotResult (0: not taken; 1: handed to Raft; 2: nothing in it is new)
 */
const takens = ['refused', 'taken', 'known'] as const

type Taken = (typeof takens)[number]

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

/** Sends the last checkpoint to a member. Each member gets at most one at the same time. */
export class SnapshotSender implements Part {
  readonly #hub: PeerHub
  readonly #storage: NodeStorage
  readonly #clock: Clock
  readonly #rhythm: Rhythm
  readonly #logger: Logger
  readonly #done: (to: NodeId, delivered: boolean) => void
  readonly #sending = new Set<NodeId>()
  readonly #streams = new Map<NodeId, Stream>()
  readonly #matchOf: (id: NodeId) => number
  /** Members that knew all of a snapshot already, and how far the leader knew their logs to reach then. */
  readonly #known = new Map<NodeId, number>()
  readonly #inVain = new Set<NodeId>()
  /** Members that need the entries after the snapshot that they get: how far they are, and since when. */
  readonly #followers = new Map<NodeId, { index: number; sinceMs: number }>()

  constructor(options: {
    hub: PeerHub
    storage: NodeStorage
    clock: Clock
    rhythm: Rhythm
    logger: Logger
    /** How far a member's log is known to reach. */
    matchOf: (id: NodeId) => number
    done: (to: NodeId, delivered: boolean) => void
  }) {
    this.#hub = options.hub
    this.#storage = options.storage
    this.#clock = options.clock
    this.#rhythm = options.rhythm
    this.#logger = options.logger
    this.#matchOf = options.matchOf
    this.#done = options.done
  }

  /** Members whose answer leads to nothing: they have all of the snapshot, by their word, and do not follow. */
  get inVain(): readonly NodeId[] {
    return [...this.#inVain].filter((id) => this.#known.get(id) === this.#matchOf(id))
  }

  complaints(): Sentence[] {
    return this.inVain.map((id) => say('snapshotInVain', { id }))
  }

  /**
   * The log up to here is of no use to members that are being brought up to date. If it were cut further, one that takes long
   * for a snapshot would need the next one, without an end.
   */
  neededAfter(): number {
    const nowMs = this.#clock.nowMs()
    for (const [id, follower] of this.#followers) {
      const index = Math.max(follower.index, this.#matchOf(id))
      if (index > follower.index || this.#sending.has(id)) this.#followers.set(id, { index, sinceMs: nowMs })
      else if (nowMs - follower.sinceMs > limits.snapshotFollowMs) this.#followers.delete(id)
    }
    return Math.min(...[...this.#followers.values()].map(({ index }) => index))
  }

  send(message: InstallSnapshot): void {
    const { to } = message
    if (this.#sending.has(to)) return
    this.#sending.add(to)
    const match = this.#matchOf(to)
    if (this.#known.get(to) !== match) this.#inVain.delete(to)
    else if (!this.#inVain.has(to)) return this.#pause(to, match)
    // Once more after the pause: what stood in its way may be mended.
    this.#inVain.delete(to)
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
        if (!delivered) this.#followers.delete(to)
        this.#done(to, delivered)
      })
      .catch((error: unknown) => this.#logger.error({ err: error }, 'snapshot report failed'))
  }

  /** It said that it has all of this, and is where it was: to send it again at once would go on without an end. */
  #pause(to: NodeId, match: number): void {
    this.#inVain.add(to)
    this.#logger.error(
      { peer: to, match },
      'a member says that it has the whole snapshot, but it does not follow',
    )
    this.#clock.after(limits.snapshotInVainMs, () => {
      this.#sending.delete(to)
      this.#done(to, false)
    })
  }

  /** The process that was to answer is gone: of a machine that lost its power the stream itself tells nothing. */
  gone(id: NodeId): void {
    this.#streams.get(id)?.close()
  }

  /** No member takes a snapshot of a leader that was replaced, and meanwhile it could not get that of the next one. */
  leadershipChanged({ role }: Pick<Leadership, 'role'>): void {
    if (role === 'leader') return
    for (const stream of this.#streams.values()) stream.close()
    this.#known.clear()
  }

  memberRemoved(id: NodeId): void {
    this.#known.delete(id)
  }

  async #send(message: InstallSnapshot): Promise<boolean> {
    const snapshot = await this.#storage.openSnapshot()
    try {
      // A member refuses a state in which it does not occur; the checkpoint of its admission is under way.
      const { voters, learners, learnersNext } = snapshot.meta.confState
      if (![...voters, ...learners, ...learnersNext].includes(message.to)) return false
      this.#followers.set(message.to, { index: snapshot.meta.index, sinceMs: this.#clock.nowMs() })
      return await this.#stream(message, snapshot)
    } finally {
      await snapshot.close()
    }
  }

  async #stream(message: InstallSnapshot, snapshot: OutgoingSnapshot): Promise<boolean> {
    const { to, term } = message
    let failed = ''
    let wake: (() => void) | undefined
    let result: Taken | undefined
    let isOpen = false
    const stream = this.#hub.openStream(to, FrameKind.snapshotHello, (open) => {
      isOpen = true
      open.write(peerFrame(FrameKind.snapshotBegin, packr.pack({ term, meta: snapshot.meta })))
      wake?.()
    })
    if (!stream) return false
    this.#streams.set(to, stream)
    const frames = new PeerFrameReader()
    const lifeline = new Lifeline({
      clock: this.#clock,
      ...this.#rhythm,
      silenceMs: limits.helloTimeoutMs,
      beat: () => {
        if (isOpen && !stream.isFull) stream.write(beatFrame(this.#rhythm))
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
      lifeline.heard()
      try {
        frames.read(chunk, (kind, body) => {
          if (kind === FrameKind.beat) lifeline.beaten(body)
          else if (kind === FrameKind.snapshotResult) result = takens[body[0] ?? 0] ?? 'refused'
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
      if (result === 'known') this.#known.set(to, this.#matchOf(to))
      else this.#known.delete(to)
      return result === 'taken' || result === 'known'
    } finally {
      lifeline.stop()
      this.#streams.delete(to)
      stream.close()
    }
  }
}

/** Takes a snapshot from a stream: gives what eats its frames. */
export function receiveSnapshot(options: {
  from: NodeId
  stream: Stream
  storage: NodeStorage
  clock: Clock
  rhythm: Rhythm
  logger: Logger
  /** Before anything is stored: what the snapshot would be to this node. @throws if it cannot be true */
  judge: (offer: SnapshotOffer) => 'new' | 'known' | 'refused'
  /** @throws on rows that are no ledger's */
  restore: (rows: Iterable<Row>) => Ledger
  /** True: it is Raft's from here on; false: it is dropped. */
  onReceived: (snapshot: ReceivedSnapshot) => boolean
  /** The disk failed: the node must stop, as for any other write. */
  failed: (error: Error) => void
}): (kind: FrameKind, body: Buffer) => void {
  const { from, stream, storage, clock, rhythm, logger } = options
  let incoming: IncomingSnapshot | undefined
  let term = 0
  let isOver = false
  let pending = 0
  // Frames are handled one after the other; the stream pauses while the disk works.
  let work: Promise<void> = Promise.resolve()

  const end = async (taken: Taken): Promise<void> => {
    if (isOver) return
    isOver = true
    if (taken !== 'taken') await incoming?.abort()
    stream.write(peerFrame(FrameKind.snapshotResult, Buffer.from([takens.indexOf(taken)])))
  }
  const handle = async (kind: FrameKind, body: Buffer): Promise<void> => {
    if (isOver) return
    if (kind === FrameKind.snapshotBegin) {
      const begin = beginSchema.parse(packr.unpack(body))
      const judged = options.judge({ from, ...begin })
      // Refusing what is known would bring it again for ever; the answer to the next append says how far this log is.
      if (judged !== 'new') return end(judged)
      term = begin.term
      incoming = await storage.receiveSnapshot(begin.meta)
    } else if (kind === FrameKind.snapshotChunk && incoming) {
      await incoming.write(body)
    } else if (kind === FrameKind.snapshotEnd && incoming) {
      // All of it is checked here: once Raft knows of it, there is no way back.
      const ledger = options.restore(drain(await incoming.verify()))
      await end(
        options.onReceived({ from, term, meta: incoming.meta, incoming, ledger }) ? 'taken' : 'refused',
      )
    } else {
      throw new Error(`unexpected frame of kind ${kind}`)
    }
  }
  // One snapshot at a time is received: a sender that is gone without a word must not hold that place.
  const lifeline = new Lifeline({
    clock,
    ...rhythm,
    silenceMs: limits.snapshotIdleMs,
    isBusy: () => pending > 0,
    beat: () => {
      if (!stream.isFull) stream.write(beatFrame(rhythm))
    },
    silent: () => {
      logger.warn({ peer: from }, 'snapshot given up: no more data came')
      stream.close()
    },
  })
  const closedBefore = stream.onClose
  stream.onClose = (code) => {
    closedBefore?.(code)
    lifeline.stop()
    work = work
      .then(() => end('refused'))
      .catch((error: unknown) => {
        logger.warn({ err: error }, 'snapshot could not be dropped')
        if (isDiskFailure(error)) options.failed(error)
      })
  }
  return (kind, body) => {
    lifeline.heard()
    if (kind === FrameKind.beat) return lifeline.beaten(body)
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

/** Empties the list while it is read. The old ledger and the new one leave no room in the heap for all rows. */
function* drain<T>(rows: T[]): Generator<T> {
  rows.reverse()
  while (rows.length > 0) yield rows.pop()!
}
