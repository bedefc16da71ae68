import type { NodeId } from '@tranca/raft-ts'
import type { Sentence } from '@tranca/tool/sentences'
import type { Logger } from 'pino'
import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import type { Accepted, Hello, WholeWelcome } from '../peers/greeting.ts'
import { say } from '../texts/reports.ts'
import { type LogPoints, type OwnLog, pointsOf, verdictOn } from './log-points.ts'
import type { Mark } from './memory.ts'
import { afterGreeting, cleared, type PeerHistory, unknownPeer, withFork } from './peer-history.ts'

/** A member whose log is another history than this node's. */
export interface Fork {
  readonly id: NodeId
  /** The two part at this index or before. */
  readonly index: number
}

interface HistoriesOptions {
  readonly self: NodeId
  readonly log: OwnLog
  /** As far as the log knows its entries to be committed. */
  readonly commit: () => number
  readonly clock: Clock
  readonly logger: Logger
  readonly nameOf: (id: NodeId) => string
  /** Forks that were known when this node stopped. */
  readonly stored: readonly Fork[]
  /** Stores the forks: both logs may be cut, so that a fork could not be found again. */
  readonly changed: (forks: readonly Fork[]) => void
  readonly greetAgain: () => void
}

/**
 * Two histories of one cluster: a majority came back from old copies while the member that knows more was away, and
 * went on from there. Neither side can be joined with the other, so nothing is taken across, both say so, and a
 * person decides (docs/recovery.md, "Two histories").
 *
 * A fork is proved by the logs themselves, when members greet each other and at the first append. A doubt is less:
 * a member takes part that shows less than is remembered of it, so others may not know what this node knows. Then
 * nothing is taken from a leader until its log is seen to hold all of this one.
 *
 * This class keeps one record for each member, and acts on its changes. The rules are in `peer-history.ts`.
 */
export class Histories {
  readonly #options: HistoriesOptions
  readonly #peers = new Map<NodeId, PeerHistory>()
  #askMs = 0

  constructor(options: HistoriesOptions) {
    this.#options = options
    for (const { id, index } of options.stored) this.#peers.set(id, withFork(unknownPeer, index))
  }

  /** What this node says of its log. */
  get points(): LogPoints {
    return pointsOf(this.#options.log, this.#options.commit())
  }

  get forks(): readonly NodeId[] {
    return this.#forks.map(({ id }) => id)
  }

  get doubts(): readonly NodeId[] {
    return [...this.#peers].filter(([, { doubt }]) => doubt?.isActive).map(([id]) => id)
  }

  /** The member shows less than is remembered of it, and has not said so itself. */
  isDoubted(id: NodeId): boolean {
    return this.#peer(id).doubt !== undefined
  }

  isForked(id: NodeId): boolean {
    const { forkIndex, reportsFork } = this.#peer(id)
    return forkIndex !== undefined || reportsFork
  }

  /** Nothing is taken from a leader, and no vote is given, until what it holds is known. */
  get isInDoubt(): boolean {
    for (const { doubt } of this.#peers.values()) if (doubt?.isActive) return true
    return false
  }

  /** It may lead in spite of a doubt when those it doubts hold nothing that it lacks: nothing would be replaced. */
  get mayStand(): boolean {
    return [...this.#peers.values()].every(({ doubt }) => !doubt?.isActive || doubt.isWithin)
  }

  /** How another member stands to this one, for its row in `status`. */
  stateOf(id: NodeId): 'forked' | 'doubted' | undefined {
    if (this.isForked(id)) return 'forked'
    return this.#peer(id).doubt?.isActive ? 'doubted' : undefined
  }

  /** Another member said who it is, or answered this node's greeting. `known` is what was remembered of it before. */
  met(hello: Hello, known: Mark, said: 'by itself' | 'as an answer' = 'by itself'): void {
    const { self, log, commit } = this.#options
    const greeting = { hello, known, isAnswer: said === 'as an answer' }
    const own = { self, log, commit: commit(), forks: this.forks }
    this.#update(hello.id, afterGreeting(this.#peer(hello.id), greeting, own))
  }

  /** How the log of the one that greets stands to this one. */
  verdictOn(hello: Hello): Accepted['log'] {
    return {
      asked: hello.log.last,
      last: verdictOn(this.#options.log, hello.log.last),
      committed: verdictOn(this.#options.log, hello.log.committed),
    }
  }

  /** A member has answered what its log says of this one. */
  answered({ self: member, log: { asked, last, committed } }: WholeWelcome): void {
    const { log } = this.#options
    this.#update(member.id, { ...this.#peer(member.id), committedVerdict: committed })
    if (last !== 'same' || member.standing !== 'member') return
    // What was appended here since could be what it lacks.
    if (verdictOn(log, asked) === 'same' && asked.index === log.lastIndex()) this.proved(member.id)
  }

  /** The logs themselves prove that the member's is another history. */
  found(id: NodeId, index: number): void {
    this.#update(id, withFork(this.#peer(id), index))
  }

  /** The member's log holds all of this one: whatever was doubted, nothing is lost. */
  proved(by: NodeId): void {
    if (!this.isInDoubt) return
    const { logger, greetAgain } = this.#options
    for (const [id, peer] of this.#peers) this.#peers.set(id, cleared(peer))
    logger.info({ member: by }, 'the log of the member holds everything in this log: nothing was lost')
    greetAgain()
  }

  /** This node leads, and the member holds all entries up to `match`. */
  acknowledged(id: NodeId, match: number): void {
    const peer = this.#peer(id)
    if (!peer.doubt?.isActive || match < peer.doubt.lastIndex) return
    this.#options.logger.info({ member: id }, 'the member holds all its lost entries again')
    this.#update(id, cleared(peer))
  }

  /** A leader is refused because of a doubt: what it holds is asked for, now and then. */
  ask(): void {
    const nowMs = this.#options.clock.nowMs()
    if (nowMs < this.#askMs) return
    this.#askMs = nowMs + limits.historyAskMs
    this.#options.greetAgain()
  }

  /** Whether a snapshot of the member may take the place of this log. */
  mayInstall(id: NodeId): boolean {
    if (this.isForked(id)) return false
    // It was behind this node when it was asked: by now it can tell.
    const isOpen = this.isInDoubt || this.#peer(id).committedVerdict === 'beyond'
    if (isOpen) this.ask()
    return !isOpen
  }

  /** The member left the cluster. */
  forget(id: NodeId): void {
    this.#update(id, unknownPeer)
    this.#peers.delete(id)
  }

  /** Why this node is not ready, the gravest first. */
  get complaints(): readonly Sentence[] {
    const { nameOf } = this.#options
    const last = this.points.last.index
    const peers = [...this.#peers].map(([id, peer]) => ({ ...peer, name: nameOf(id) }))
    const quoted = (ids: readonly NodeId[]): string => ids.map((id) => `'${nameOf(id)}'`).join(', ')
    return [
      ...this.#forks.map(({ id, index }) => say('fork', { name: nameOf(id), index, last })),
      ...peers.flatMap(({ name, reportsFork, forkIndex }) =>
        reportsFork && forkIndex === undefined ? [say('forkReported', { name })] : [],
      ),
      ...peers.flatMap(({ name, doubt }) =>
        doubt?.isActive ? [say('lostEntries', { name, words: doubt.reason, last })] : [],
      ),
      ...peers.flatMap(({ name, suspects }) =>
        suspects.length > 0 ? [say('acceptsNothing', { name, names: quoted(suspects) })] : [],
      ),
    ]
  }

  get #forks(): Fork[] {
    return [...this.#peers].flatMap(([id, { forkIndex: index }]) =>
      index === undefined ? [] : [{ id, index }],
    )
  }

  #peer(id: NodeId): PeerHistory {
    return this.#peers.get(id) ?? unknownPeer
  }

  /** The others repeat this node's forks and active doubts in their health, so they are greeted at each change. */
  #update(id: NodeId, after: PeerHistory): void {
    const before = this.#peer(id)
    this.#peers.set(id, after)
    this.#logChanges(id, before, after)
    const isForkChanged = before.forkIndex !== after.forkIndex
    if (isForkChanged) this.#options.changed(this.#forks)
    if (isForkChanged || doubtedRun(before) !== doubtedRun(after)) this.#options.greetAgain()
  }

  #logChanges(id: NodeId, before: PeerHistory, after: PeerHistory): void {
    const { logger, nameOf } = this.#options
    const report = (message: string, fields: object = {}): void =>
      logger.error({ member: id, name: nameOf(id), ...fields }, message)
    if (before.forkIndex === undefined && after.forkIndex !== undefined) {
      const { last, committed } = this.points
      report('two histories: the member holds other entries; this node takes nothing from it', {
        index: after.forkIndex,
        lastIndex: last.index,
        committed: committed.index,
      })
    }
    if (before.forkIndex !== undefined && after.forkIndex === undefined) {
      logger.info({ member: id }, 'the member does not belong to another history any more')
    }
    if (!before.reportsFork && after.reportsFork) {
      report('two histories: the member says that it holds other entries than this node')
    }
    if (before.suspects.length === 0 && after.suspects.length > 0) {
      report('the member remembers more data of other members than they have now', { of: after.suspects })
    }
    if (after.doubt?.isActive && doubtedRun(before) !== after.doubt.run) {
      report(
        'a member takes part with less than it had: this node accepts nothing until a leader shows all entries',
        { remembered: after.doubt.reason },
      )
    }
  }
}

function doubtedRun({ doubt }: PeerHistory): string | undefined {
  return doubt?.isActive ? doubt.run : undefined
}
