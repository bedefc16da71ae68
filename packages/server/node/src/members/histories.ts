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

/**
 * A member whose log has forked from this node's log: the two logs hold conflicting histories that Raft cannot
 * reconcile.
 */
export interface Fork {
  readonly id: NodeId
  /** The log index at or before which the two members' logs diverge. */
  readonly index: number
}

interface HistoriesOptions {
  readonly self: NodeId
  readonly log: OwnLog
  /** Returns the highest log index that this node has recorded as committed. */
  readonly commit: () => number
  readonly clock: Clock
  readonly logger: Logger
  readonly nameOf: (id: NodeId) => string
  /** The forks (members with a conflicting log) that this node had stored on disk when it last stopped. */
  readonly stored: readonly Fork[]
  /**
   * Stores the list of forks (members with a conflicting log) on disk. Both logs may be compacted later, and then a
   * fork could not be detected again.
   */
  readonly changed: (forks: readonly Fork[]) => void
  readonly greetAgain: () => void
}

/**
 * Detects that a cluster has split into two histories. This happens when a majority restarts from old copies of its
 * data while the member with newer data is away, and continues from there. The two sides cannot be merged. So they
 * exchange no entries, both report the problem, and an administrator decides (docs/recovery.md, "Two histories").
 *
 * A fork is proved by comparing the logs, in the handshake between members and at the first append. A doubt is weaker
 * evidence: an active member has less data than this node recorded for it, so the others may lack entries that this
 * node has. During a doubt, this node accepts nothing from a leader until the leader's log is shown to contain all of
 * this node's log.
 *
 * This class keeps one record for each member, and acts on its changes. The rules are in `peer-history.ts`.
 */
export class Histories {
  readonly #options: HistoriesOptions
  readonly #peers = new Map<NodeId, PeerHistory>()
  /**
   * For each member whose suspicion of lost data was cleared by `proved`, this node's commit index at that time. The
   * proof covers only this node's log, and the member may have lost later entries. So an election still counts it as
   * having lost data, until a leader has committed more.
   */
  readonly #commitAtProof = new Map<NodeId, number>()
  #askMs = 0

  constructor(options: HistoriesOptions) {
    this.#options = options
    for (const { id, index } of options.stored) this.#peers.set(id, withFork(unknownPeer, index))
  }

  /** The last entry and the last committed entry of this node's log, as reported to other members in the handshake. */
  get points(): LogPoints {
    return pointsOf(this.#options.log, this.#options.commit())
  }

  get forks(): readonly NodeId[] {
    return this.#forks.map(({ id }) => id)
  }

  get doubts(): readonly NodeId[] {
    return [...this.#peers].filter(([, { doubt }]) => doubt?.isActive).map(([id]) => id)
  }

  /**
   * Returns true if the member has fewer starts or log entries than this node recorded for it, and has not itself
   * reported a loss of data.
   */
  isDoubted(id: NodeId): boolean {
    return this.#peer(id).doubt !== undefined || this.#commitAtProof.get(id) === this.#options.commit()
  }

  isForked(id: NodeId): boolean {
    const { forkIndex, reportsFork } = this.#peer(id)
    return forkIndex !== undefined || reportsFork
  }

  /**
   * True while an active member seems to have lost data without reporting it. This node then accepts nothing from a
   * leader and gives no vote, until the leader's log is shown to contain all of this node's entries.
   */
  get isInDoubt(): boolean {
    for (const { doubt } of this.#peers.values()) if (doubt?.isActive) return true
    return false
  }

  /**
   * True if this node may become a candidate. If it suspects members of having lost data, their logs must be contained
   * in its own log, so that its election would replace no entries.
   */
  get mayStand(): boolean {
    return [...this.#peers.values()].every(({ doubt }) => !doubt?.isActive || doubt.isWithin)
  }

  /**
   * Returns the state of another member for its row in `status`: `forked` if its log conflicts with this node's log,
   * `doubted` if it seems to have lost data, and otherwise undefined.
   */
  stateOf(id: NodeId): 'forked' | 'doubted' | undefined {
    if (this.isForked(id)) return 'forked'
    return this.#peer(id).doubt?.isActive ? 'doubted' : undefined
  }

  /**
   * Updates the record of a member from its handshake data, which came in its own greeting or in its response to this
   * node's greeting.
   *
   * @param known the start count and log end that this node had recorded for the member before
   */
  met(hello: Hello, known: Mark, said: 'by itself' | 'as an answer' = 'by itself'): void {
    const { self, log, commit } = this.#options
    const greeting = { hello, known, isAnswer: said === 'as an answer' }
    const own = { self, log, commit: commit(), forks: this.forks }
    this.#update(hello.id, afterGreeting(this.#peer(hello.id), greeting, own))
  }

  /**
   * Compares the log positions in another member's greeting (handshake message) with this node's log, and returns the
   * result for the response.
   */
  verdictOn(hello: Hello): Accepted['log'] {
    return {
      asked: hello.log.last,
      last: verdictOn(this.#options.log, hello.log.last),
      committed: verdictOn(this.#options.log, hello.log.committed),
    }
  }

  /**
   * Processes a member's response to this node's greeting (handshake message). The response reports whether the
   * member's log contains this node's entries.
   */
  answered({ self: member, log: { asked, last, committed } }: WholeWelcome): void {
    const { log } = this.#options
    this.#update(member.id, { ...this.#peer(member.id), committedVerdict: committed })
    if (last !== 'same' || member.standing !== 'member') return
    // The response proves that the member has this node's whole log only if this log is unchanged since the handshake
    // request was sent. The member could lack entries that were appended later.
    if (verdictOn(log, asked) === 'same' && asked.index === log.lastIndex()) this.proved(member.id)
  }

  /**
   * Records a fork: a comparison has proved that the member's log conflicts with this node's log at or before `index`.
   */
  found(id: NodeId, index: number): void {
    this.#update(id, withFork(this.#peer(id), index))
  }

  /** Clears all suspicions of lost data, because the log of member `by` was shown to contain all of this node's log. */
  proved(by: NodeId): void {
    if (!this.isInDoubt) return
    const { commit, logger, greetAgain } = this.#options
    for (const [id, peer] of this.#peers) {
      if (peer.doubt !== undefined) this.#commitAtProof.set(id, commit())
      this.#peers.set(id, cleared(peer))
    }
    logger.info({ member: by }, 'the log of the member holds everything in this log: nothing was lost')
    greetAgain()
  }

  /**
   * Records that a member has stored this leader's entries up to `match`. If the member is suspected of having lost
   * data, the suspicion ends once the member has all entries that the leader had when the suspicion began.
   */
  acknowledged(id: NodeId, match: number): void {
    const peer = this.#peer(id)
    if (!peer.doubt?.isActive || match < peer.doubt.lastIndex) return
    this.#options.logger.info({ member: id }, 'the member holds all its lost entries again')
    this.#update(id, cleared(peer))
  }

  /**
   * Repeats the handshake with the other members, at a limited rate, to learn what their logs contain. Called when this
   * node rejects a leader that may lack some of this node's entries.
   */
  ask(): void {
    const nowMs = this.#options.clock.nowMs()
    if (nowMs < this.#askMs) return
    this.#askMs = nowMs + limits.historyAskMs
    this.#options.greetAgain()
  }

  /** Returns true if a snapshot from the member may replace this node's log. */
  mayInstall(id: NodeId): boolean {
    if (this.isForked(id)) return false
    // Refuse the snapshot while a member is suspected of having lost data, or if the sender's log was too short to be
    // compared with this log at the last handshake. A new handshake then compares the logs again.
    const isOpen = this.isInDoubt || this.#peer(id).committedVerdict === 'beyond'
    if (isOpen) this.ask()
    return !isOpen
  }

  /** Deletes the record of a member that was removed from the cluster. */
  forget(id: NodeId): void {
    this.#update(id, unknownPeer)
    this.#peers.delete(id)
  }

  /**
   * The health problems about conflicting logs and lost entries that make this node not ready, with the most serious
   * first.
   */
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

  /**
   * Stores the new record of a member. If a fork (conflicting log) or an active doubt (suspected loss of data) has
   * changed, repeats the handshake with the other members, because they show these findings in their own health
   * reports.
   */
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
