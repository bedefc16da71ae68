import type { Result } from '@tranca/ledger'
import type { DutyRequest } from '@tranca/protocol'
import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import type { MemberEntry } from '../parts/address-book.ts'
import type { Leadership, Replica } from '../replica/replica.ts'
import { type Outcomes, type Refusal, refuse } from './outcomes.ts'
import { mayTakeOver } from './survival.ts'

/** Something that follows the leader to another machine. It leaves this machine first. */
export interface Successors {
  /** Ends when it has left, or cannot. */
  leave(): Promise<void>
  /** This member leads on. */
  stay(): void
  /** Whether it can be at that member's machine. */
  suits(member: number): boolean
}

/** Why a leader gives leadership away, as the history tells it. */
export type HandOverReason =
  | 'asked'
  | 'drained'
  | 'stopping'
  | 'hardlock'
  | 'address'
  | 'disk'
  | 'witness'
  | 'preferred'

/** Lets the successor write the line of the history. */
export interface SuccessorLines {
  readonly isKnown: boolean
  offer(to: number, line: DutyRequest): void
}

interface Why {
  readonly reason: HandOverReason
  /** The administrator who asked for it; '': nobody did. */
  readonly by: string
}

/** A leader gives leadership to another member, and chooses the best one if nobody was asked for. */
export class HandOvers {
  readonly #replica: () => Replica | undefined
  readonly #members: () => readonly MemberEntry[]
  readonly #clock: Clock
  readonly #timeoutMs: number
  readonly #isConnected: (id: number) => boolean
  readonly #isHung: (id: number) => boolean
  readonly #mayLead: (id: number) => boolean
  readonly #outcomes: Outcomes
  readonly #successors: Successors | undefined
  readonly #lines: SuccessorLines | undefined
  readonly #announce: (to: number) => number
  /** Members that did not take over when they were asked in this term; the one that was asked last comes last. */
  #refusers: { readonly term: number; readonly ids: readonly number[] } = { term: 0, ids: [] }
  /** What the history was told in this term, and when. */
  #told: { readonly term: number; readonly atMs: Map<string, number> } = { term: 0, atMs: new Map() }
  /** The running hand-overs that administrators have asked for. */
  readonly #requested = new Set<Promise<Result>>()

  constructor(options: {
    replica: () => Replica | undefined
    members: () => readonly MemberEntry[]
    clock: Clock
    timeoutMs: number
    isConnected: (id: number) => boolean
    isHung?: ((id: number) => boolean) | undefined
    /** Whether the member has proved its hardlock lately, if one is asked for. */
    mayLead: (id: number) => boolean
    outcomes: Outcomes
    lines?: SuccessorLines | undefined
    successors?: Successors | undefined
    /** Tells clients who will lead. Gives the time in ms that they need to connect there. */
    announce?: ((to: number) => number) | undefined
  }) {
    this.#replica = options.replica
    this.#members = options.members
    this.#clock = options.clock
    this.#timeoutMs = options.timeoutMs
    this.#isConnected = options.isConnected
    this.#isHung = options.isHung ?? (() => false)
    this.#mayLead = options.mayLead
    this.#outcomes = options.outcomes
    this.#successors = options.successors
    this.#lines = options.lines
    this.#announce = options.announce ?? (() => 0)
  }

  /** Gives leadership away if somebody can take it. It does not overtake a hand-over that an administrator has asked for. */
  async handOver(reason: HandOverReason, to?: number): Promise<void> {
    if (this.#requested.size > 0) {
      // For every other reason, the caller tries again later.
      if (reason !== 'stopping') return
      await Promise.allSettled(this.#requested)
      if (!this.#replica()!.isServing) return
    }
    if (this.successor() !== undefined) await this.#transfer(to, { reason, by: '' })
  }

  /** Whether the member could lead now, with all that follows the leader. */
  suits(id: number): boolean {
    return this.#lacks(id) === 0 && this.#candidates().includes(id)
  }

  /**
   * The member that leadership is best handed to: not drained, not one that was asked before others and did not take over,
   * able to do all, furthest. Undefined: there is none.
   */
  successor(): number | undefined {
    return this.#candidates()[0]
  }

  /** The best one comes first. */
  #candidates(): number[] {
    const replica = this.#replica()!
    const drained = new Set(
      this.#members()
        .filter((member) => member.drained || member.witness)
        .map((member) => member.id),
    )
    return replica.raft
      .status()
      .progress.filter(({ id, isLearner, isActive }) => {
        return (
          id !== replica.raft.id &&
          !isLearner &&
          mayTakeOver({
            isWorking: isActive && this.#isConnected(id) && !this.#isHung(id),
            mayLead: this.#mayLead(id),
            isLastResort: drained.has(id),
          })
        )
      })
      .sort(
        (a, b) =>
          this.#refusedAt(a.id) - this.#refusedAt(b.id) ||
          this.#lacks(a.id) - this.#lacks(b.id) ||
          b.match - a.match ||
          Number(b.recentActive) - Number(a.recentActive) ||
          a.id - b.id,
      )
      .map(({ id }) => id)
  }

  #lacks(id: number): number {
    return this.#successors?.suits(id) === false ? 1 : 0
  }

  /** 0: it has not refused in this term. Whoever refused first is asked again first. */
  #refusedAt(id: number): number {
    const { term, ids } = this.#refusers
    return term === this.#replica()!.leadership.term ? ids.indexOf(id) + 1 : 0
  }

  #noteRefusal(id: number, term: number): void {
    const before = this.#refusers.term === term ? this.#refusers.ids : []
    this.#refusers = { term, ids: [...before.filter((each) => each !== id), id] }
  }

  /** Somebody waits for it: a member that is there and was only too busy to take over in time is asked again. */
  insist(wanted: number | undefined, why: Why): Promise<Result> {
    const running = this.#transferWithRetries(wanted, why)
    this.#requested.add(running)
    return running.finally(() => this.#requested.delete(running))
  }

  async #transferWithRetries(wanted: number | undefined, why: Why): Promise<Result> {
    const untilMs = this.#clock.nowMs() + this.#timeoutMs
    for (let attempt = 1; ; attempt++) {
      const result = await this.#transfer(wanted, why)
      const hasStayed =
        !result.ok && (result.cause as string) === 'transferFailed' && this.#replica()!.isServing
      const isLast = attempt === limits.handOverAttempts || this.#clock.nowMs() >= untilMs
      const to = wanted ?? this.successor()
      if (!hasStayed || isLast || to === undefined || !this.#isConnected(to)) return result
    }
  }

  /** @param wanted undefined: any member may lead next */
  async #transfer(wanted: number | undefined, why: Why): Promise<Result> {
    const replica = this.#replica()!
    const to = wanted ?? this.successor()
    if (to === undefined) return refuse('transferFailed', { to: 0 })
    if (!replica.confState.voters.includes(to)) return this.#refuseTransfer(to)
    const member = this.#members().find(({ id }) => id === to)
    if (member?.drained) {
      return refuse('memberDrained', { id: to, name: member.name, sinceMs: member.drainedMs })
    }
    if (member?.witness) return refuse('memberWitness', { id: to, name: member.name })
    if (to === replica.raft.id) return { ok: true, value: { leader: to } }
    if (!this.#mayLead(to)) return refuse('noHardlock', { id: to, name: member?.name ?? '' })
    if (this.#isHung(to)) return refuse('transferFailed', { to })
    const { term } = replica.leadership
    const noticeMs = this.#announce(to)
    if (noticeMs > 0) await new Promise<void>((resolve) => this.#clock.after(noticeMs, resolve))
    const line: DutyRequest = {
      op: 'history.written',
      kind: 'leader.handedOver',
      name: member?.name ?? '',
      value: '',
      ...why,
    }
    const lines = this.#lines?.isKnown ? this.#lines : undefined
    if (lines === undefined && replica.isServing && this.#isNews(to, why.reason))
      await this.#writeHandOver(to, line)
    await this.#successors?.leave()
    lines?.offer(to, line)
    const result = await this.#transferTo(to, term, wanted === undefined)
    if (!result.ok && this.#replica()!.leadership.term === term) this.#noteRefusal(to, term)
    this.#successors?.stay()
    return result
  }

  /** A leader tries by itself until somebody takes over: the history has no room for each try. */
  #isNews(to: number, reason: HandOverReason): boolean {
    const { term } = this.#replica()!.leadership
    if (this.#told.term !== term) this.#told = { term, atMs: new Map() }
    const { atMs } = this.#told
    const what = `${reason} ${to}`
    const nowMs = this.#clock.nowMs()
    const lastMs = atMs.get(what) ?? Number.NEGATIVE_INFINITY
    if (reason !== 'asked' && nowMs - lastMs < limits.handOverToldMs) return false
    atMs.set(what, nowMs)
    return true
  }

  /** Among older members, and before it begins: nothing can be proposed during a transfer. If all stop at once, nobody is left to store it. */
  async #writeHandOver(to: number, line: DutyRequest): Promise<void> {
    if (!this.#replica()!.proposeDuty(line)) return
    await this.#outcomes.until(() => {
      return this.#outcomes.of(line) ?? (this.#isConnected(to) ? undefined : refuse('transferFailed', { to }))
    })
  }

  async #transferTo(to: number, term: number, isAnyRight: boolean): Promise<Result> {
    const replica = this.#replica()!
    if (replica.leadership.term === term) replica.raft.transferLeader(to)
    replica.schedule()
    const result = await this.#outcomes.until(
      () => {
        const now: Leadership = this.#replica()!.leadership
        if (now.term === term && now.role === 'leader') {
          // Raft gives up after an election time-out; a member that is gone will not answer at all.
          const isOver = replica.raft.transferee !== to || !this.#isConnected(to)
          return isOver ? refuse('transferFailed', { to }) : undefined
        }
        if (now.leader === 0) return undefined
        const isRight = now.leader === to || (isAnyRight && now.leader !== replica.raft.id)
        return isRight ? { ok: true, value: { leader: now.leader } } : refuse('transferFailed', { to })
      },
      { leaderOnly: false },
    )
    return !result.ok && (result.cause as string) === 'uncertain' ? refuse('transferFailed', { to }) : result
  }

  #refuseTransfer(to: number): Refusal {
    const { raft } = this.#replica()!
    const learner = raft.status().progress.find(({ id }) => id === to)
    if (learner === undefined) return refuse('unknownMember', { id: to })
    return refuse('notCaughtUp', { id: to, lag: raft.lastIndex - learner.match })
  }
}
