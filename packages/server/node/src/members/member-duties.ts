import type { RequestOf } from '@tranca/protocol'
import type { ConfChange, ConfState, ProgressStatus } from '@tranca/raft-ts'
import type { Logger } from 'pino'
import type { MemberEntry } from '../parts/address-book.ts'
import type { Hello } from '../peers/greeting.ts'
import { demoteChange, promoteChange } from '../replica/changes.ts'
import type { Replica } from '../replica/replica.ts'
import type { FeatureLevels } from './feature-levels.ts'
import type { PeerMemory } from './memory.ts'
import type { Moves } from './moves.ts'

type Mark = RequestOf<'member.seen'>['marks'][number]

/**
 * The largest number of entries by which a learner may lag behind the commit index when it is promoted to voter
 * automatically.
 */
const PROMOTE_LAG = 64
/** The number of ticks between the leader's checks of the members. */
const LOOK_TICKS = 4
/** The number of ticks between the log entries in which the leader records how far each member's log has got. */
const MARK_TICKS = 200

/**
 * Does the leader's periodic work for the members. It records their starts and new addresses, demotes a member that has
 * lost data to learner, and promotes learners that have caught up.
 */
export class MemberDuties {
  readonly #self: number
  readonly #replica: () => Replica
  readonly #memory: PeerMemory
  readonly #members: () => readonly MemberEntry[]
  readonly #moves: Moves
  readonly #levels: Pick<FeatureLevels, 'due'>
  /**
   * Returns this node's own greeting (handshake data), so that a change of its own address is recorded like that of any
   * other member.
   */
  readonly #hello: () => Hello
  readonly #logger: Logger
  /** The latest greeting (handshake message) from each node, by node id. */
  readonly #hellos = new Map<number, Hello>()
  /** The ids of the members that restarted with lost data and must be demoted from voter to learner. */
  readonly #toDemote = new Set<number>()
  /**
   * The voters that have lost data and catch up without a demotion to learner, by id. `start` identifies the member's
   * process start for which the leader has reset the replication progress. `isPromoted` is true once the leader has
   * proposed to restore the member's vote.
   */
  readonly #inPlace = new Map<number, { readonly start: string; isPromoted: boolean }>()
  #ticks = 0
  #marked = ''

  constructor(options: {
    self: number
    replica: () => Replica
    memory: PeerMemory
    members: () => readonly MemberEntry[]
    moves: Moves
    levels: Pick<FeatureLevels, 'due'>
    hello: () => Hello
    logger: Logger
  }) {
    this.#self = options.self
    this.#replica = options.replica
    this.#memory = options.memory
    this.#members = options.members
    this.#moves = options.moves
    this.#levels = options.levels
    this.#hello = options.hello
    this.#logger = options.logger
  }

  /** Returns a member's start count and the id of its current process run, as the member last reported them. */
  startOf(id: number): { starts: number; run: string } {
    const { starts, run } = this.#hellos.get(id) ?? { starts: 0, run: '' }
    return { starts, run }
  }

  /** Deletes all data about a member that was removed from the cluster. */
  forget(id: number): void {
    this.#hellos.delete(id)
    this.#toDemote.delete(id)
    this.#moves.forget(id)
    this.#inPlace.delete(id)
  }

  onHello(hello: Hello): void {
    const before = this.#hellos.get(hello.id)
    this.#hellos.set(hello.id, hello)
    if (hello.standing === 'joining') this.#toDemote.add(hello.id)
    else this.#toDemote.delete(hello.id)
    if (before?.run === hello.run) return
    this.#lookSoon()
    // The member has a new process, so reset its replication progress. The new process may not have the entries that
    // the previous process acknowledged.
    if (before && this.#replica()?.isServing) this.#replica().raft.resetProgress(hello.id)
  }

  tick(): void {
    this.#ticks++
    if (!this.#replica().isServing || this.#ticks % LOOK_TICKS !== 0) return
    const { raft } = this.#replica()
    const { progress, confState } = raft.status()
    for (const one of progress) {
      if (one.id !== this.#self) this.#memory.acknowledged(one.id, Math.min(one.match, raft.commit))
    }
    this.#followAddresses()
    this.#endDrains()
    this.#raiseLevel()
    this.#mark(this.#ticks % MARK_TICKS === 0)
    if (raft.isChanging) return
    this.#demote(confState, progress)
    this.#promote(confState, progress)
  }

  #lookSoon(): void {
    this.#ticks += LOOK_TICKS - 1 - (this.#ticks % LOOK_TICKS)
  }

  #followAddresses(): void {
    for (const member of this.#members()) {
      const hello = member.id === this.#self ? this.#hello() : this.#hellos.get(member.id)
      if (
        !hello ||
        (hello.peer === member.peer && hello.client === member.client && hello.name === member.name)
      ) {
        continue
      }
      if (hello.peer !== member.peer && !this.#moves.isProved(hello)) continue
      const { id, name, peer, client } = hello
      this.#logger.info({ id, name, peer, client, before: member.peer }, 'member has moved')
      this.#replica().proposeDuty({ op: 'member.set', id, name, peer, client })
    }
  }

  #raiseLevel(): void {
    const duty = this.#levels.due()
    if (duty === undefined) return
    this.#logger.info({ featureLevel: duty.level }, 'all members support a higher feature level')
    this.#replica().proposeDuty(duty)
  }

  /**
   * Ends each drain (maintenance mode of a member) whose time is over. Cluster time is used, so a jump of a wall clock
   * ends no drain. The end is replicated, so it applies on all members.
   */
  #endDrains(): void {
    for (const { id, name, drainEndsMs } of this.#members()) {
      if (drainEndsMs === 0 || this.#replica().clusterClock.nowMs() < drainEndsMs) continue
      this.#logger.info({ id, name }, 'the drain time of the member is over')
      this.#replica().proposeDuty({ op: 'member.drainEnded', id, endsMs: drainEndsMs })
    }
  }

  /**
   * Writes the members' start counts and log positions to the Raft log, if a member has restarted since the last write
   * or `withPositions` is true (the periodic update).
   */
  #mark(withPositions: boolean): void {
    const known = new Set(this.#members().map((member) => member.id))
    const others = this.#memory.all().filter(({ id }) => known.has(id) && id !== this.#self)
    const marks = (known.has(this.#self) ? [...others, this.#ownMark()] : others).map((mark) =>
      this.#withGeneration(mark),
    )
    const starts = JSON.stringify(
      marks.map(({ id, starts, run, generation }) => [id, starts, run, generation]),
    )
    if (marks.length === 0 || (starts === this.#marked && !withPositions)) return
    this.#marked = starts
    for (const mark of marks) this.#writeStart(mark)
    this.#replica().proposeDuty({ op: 'member.seen', marks })
  }

  #withGeneration(mark: Mark): Mark {
    const { generation } = mark.id === this.#self ? this.#hello() : (this.#hellos.get(mark.id) ?? {})
    return generation ? { ...mark, generation } : mark
  }

  /**
   * Writes a member's start to the audit trail, unless the ledger already has that start, for example from an earlier
   * leader.
   */
  #writeStart({ id, starts }: Mark): void {
    const known = this.#members().find((member) => member.id === id)
    if (known === undefined || starts <= known.starts) return
    const { software, joined } = id === this.#self ? this.#hello() : (this.#hellos.get(id) ?? UNHEARD)
    // Report a member's very first start as `new`, not as `repaired`. `tranca join` creates a directory that is marked
    // as repaired, although nothing was lost.
    const isFirst = known.starts === 0 && starts === 1 && joined.as === 'repaired'
    this.#replica().proposeDuty({
      op: 'history.written',
      kind: 'member.started',
      name: known.name,
      value: software,
      reason: joined.at === starts ? (isFirst ? 'new' : joined.as) : '',
    })
  }

  /**
   * Returns this node's own start count and log position, for the ledger's record of the members. The other members'
   * values come from their handshakes, but a leader gets no handshake from itself.
   */
  #ownMark(): Mark {
    const { id, starts, run, lastIndex } = this.#hello()
    return { id, starts, run, lastIndex: Math.min(lastIndex, this.#replica().raft.commit) }
  }

  #demote(confState: ConfState, progress: readonly ProgressStatus[]): void {
    const replica = this.#replica()
    // Iterate over a copy of the set. A member that cannot be demoted now is added back, and must not be visited again
    // in this loop.
    for (const id of [...this.#toDemote]) {
      const hello = this.#hellos.get(id)
      if (!hello || !progress.some((one) => one.id === id)) continue
      if (!confState.voters.includes(id)) {
        this.#toDemote.delete(id)
        replica.raft.resetProgress(id)
        continue
      }
      if (confState.voters.length === 1) continue
      if (leavesOneVoter(confState)) {
        this.#keepInPlace(id, hello)
        continue
      }
      this.#toDemote.delete(id)
      this.#logger.warn({ member: id }, 'member came back with less than it had: it rejoins without a vote')
      const isProposed = this.#change(demoteChange(id))
      if (!isProposed) this.#toDemote.add(id)
      replica.raft.resetProgress(id)
      // Propose only one demotion at a time, because the next decision depends on which voters remain after this one.
      if (isProposed) return
    }
  }

  /**
   * Lets a member that has lost data catch up without a demotion to learner. The member stores and acknowledges
   * entries, but gives no vote before its promotion. Its replication progress is reset once for each start.
   */
  #keepInPlace(id: number, hello: Hello): void {
    const start = startText(hello)
    if (this.#inPlace.get(id)?.start === start) return
    this.#inPlace.set(id, { start, isPromoted: false })
    this.#logger.warn(
      { member: id },
      'member came back with less than it had: it rejoins and still counts, because only one voter would be left without it',
    )
    this.#replica().raft.resetProgress(id)
  }

  #promote(confState: ConfState, progress: readonly ProgressStatus[]): void {
    const replica = this.#replica()
    const inPlace = [...this.#toDemote].filter((id) => {
      const kept = this.#inPlace.get(id)
      return (
        confState.voters.includes(id) && kept?.start === startText(this.#hellos.get(id)) && !kept.isPromoted
      )
    })
    for (const id of [...confState.learners, ...inPlace]) {
      const one = progress.find((each) => each.id === id)
      const hello = this.#hellos.get(id)
      if (!one || !hello || one.state !== 'replicate' || !one.isActive) continue
      const wanted = Math.max(replica.raft.commit - PROMOTE_LAG, this.#memory.of(id).lastIndex)
      if (one.match < wanted) continue
      this.#logger.info({ member: id, match: one.match }, 'learner has caught up: it becomes a voter')
      const mark = { id, starts: hello.starts, run: hello.run, lastIndex: one.match }
      const isProposed = this.#change(promoteChange(mark))
      const kept = this.#inPlace.get(id)
      if (kept && isProposed) kept.isPromoted = true
      return
    }
  }

  /**
   * Proposes a membership change. Returns false if the proposal fails, or if any other membership change is still
   * pending.
   */
  #change(change: ConfChange): boolean {
    const replica = this.#replica()
    return !replica.raft.isChanging && replica.proposeConfChange(change).ok
  }
}

/**
 * Returns true if a demotion would leave a single voter while another member is already catching up as a learner. The
 * leader does not demote a member in that case.
 */
function leavesOneVoter({ voters, learners }: ConfState): boolean {
  return voters.length === 2 && learners.length > 0
}

const UNHEARD: Pick<Hello, 'software' | 'joined'> = { software: '', joined: { at: 0, as: 'new' } }

/** Returns a string that identifies one process start of a member. */
function startText(hello: Hello | undefined): string {
  return hello ? `${hello.starts} ${hello.run}` : ''
}
