import { levelOf, type RequestOf } from '@tranca/protocol'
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

/** A learner this close to the commit index becomes a voter. */
const PROMOTE_LAG = 64
/** Ticks between looks at the members. */
const LOOK_TICKS = 4
/** Ticks between replicated notes of how far each member had got. */
const MARK_TICKS = 200

/**
 * The duties of a leader for members: it records their starts and new addresses, lets a member that came back
 * with less rejoin as a learner, and promotes learners that have caught up.
 */
export class MemberDuties {
  readonly #self: number
  readonly #replica: () => Replica
  readonly #memory: PeerMemory
  readonly #members: () => readonly MemberEntry[]
  readonly #moves: Moves
  readonly #levels: Pick<FeatureLevels, 'due'>
  readonly #level: () => number
  /** This node's own greeting: its own move is followed like any other. */
  readonly #hello: () => Hello
  readonly #logger: Logger
  /** How each node last introduced itself. */
  readonly #hellos = new Map<number, Hello>()
  /** Voters that came back with less: to become learners. */
  readonly #toDemote = new Set<number>()
  /** Voters that rejoin without a demotion, by id: the start whose progress was begun anew, and whether it was promoted. */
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
    /** Of the ledger. */
    level: () => number
    hello: () => Hello
    logger: Logger
  }) {
    this.#self = options.self
    this.#replica = options.replica
    this.#memory = options.memory
    this.#members = options.members
    this.#moves = options.moves
    this.#levels = options.levels
    this.#level = options.level
    this.#hello = options.hello
    this.#logger = options.logger
  }

  /** Which start of a member this is, as it last said itself. */
  startOf(id: number): { starts: number; run: string } {
    const { starts, run } = this.#hellos.get(id) ?? { starts: 0, run: '' }
    return { starts, run }
  }

  /** A member was removed: what it said is of no use any more. */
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
    // What another process acknowledged as this member says nothing of this one.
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

  /** By cluster time: a wall clock that jumps ends no drain, and what is replicated ends it on all. */
  #endDrains(): void {
    for (const { id, name, drainEndsMs } of this.#members()) {
      if (drainEndsMs === 0 || this.#replica().clusterClock.nowMs() < drainEndsMs) continue
      this.#logger.info({ id, name }, 'the drain time of the member is over')
      this.#replica().proposeDuty({ op: 'member.drainEnded', id, endsMs: drainEndsMs })
    }
  }

  /** Replicates starts as they happen, and positions now and then. */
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
    if (!generation) return mark
    const whole = { ...mark, generation }
    return levelOf({ op: 'member.seen', marks: [whole] }) <= this.#level() ? whole : mark
  }

  /** Into the history, unless an earlier leader did. */
  #writeStart({ id, starts }: Mark): void {
    const known = this.#members().find((member) => member.id === id)
    if (known === undefined || starts <= known.starts) return
    const { software, joined } = id === this.#self ? this.#hello() : (this.#hellos.get(id) ?? UNHEARD)
    // `tranca join` begins with a repaired directory, though nothing was lost.
    const isFirst = known.starts === 0 && starts === 1 && joined.as === 'repaired'
    this.#replica().proposeDuty({
      op: 'history.written',
      kind: 'member.started',
      name: known.name,
      value: software,
      reason: joined.at === starts ? (isFirst ? 'new' : joined.as) : '',
    })
  }

  /** Nobody greets itself: without this the ledger would know of no start of a member that has led ever since. */
  #ownMark(): Mark {
    const { id, starts, run, lastIndex } = this.#hello()
    return { id, starts, run, lastIndex: Math.min(lastIndex, this.#replica().raft.commit) }
  }

  #demote(confState: ConfState, progress: readonly ProgressStatus[]): void {
    const replica = this.#replica()
    // A copy: who cannot be demoted now is put back, and must not be met again in this look.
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
      // Whom to demote next depends on who has a vote after this one.
      if (isProposed) return
    }
  }

  /** It stores and acknowledges, and gives no vote before its promotion; what it acknowledged before is forgotten, once. */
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

  /** One change at a time, whoever asked for the other: false while that is on its way. */
  #change(change: ConfChange): boolean {
    const replica = this.#replica()
    return !replica.raft.isChanging && replica.proposeConfChange(change).ok
  }
}

/** One demotion at a time may leave a single voter: while another member rejoins, nobody else becomes a learner then. */
function leavesOneVoter({ voters, learners }: ConfState): boolean {
  return voters.length === 2 && learners.length > 0
}

const UNHEARD: Pick<Hello, 'software' | 'joined'> = { software: '', joined: { at: 0, as: 'new' } }

/** Tells starts of a member apart. */
function startText(hello: Hello | undefined): string {
  return hello ? `${hello.starts} ${hello.run}` : ''
}
