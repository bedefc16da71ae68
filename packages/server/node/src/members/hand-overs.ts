import type { Result } from '@tranca/ledger'
import type { DutyRequest } from '@tranca/protocol'
import type { Clock } from '../environment/clock.ts'
import { limits } from '../limits.ts'
import type { MemberEntry } from '../parts/address-book.ts'
import type { Leadership, Replica } from '../replica/replica.ts'
import { type Outcomes, type Refusal, refuse } from './outcomes.ts'
import { mayTakeOver } from './survival.ts'

/**
 * A resource that moves with the leader to another machine, in practice the virtual IP address. The old leader releases
 * the resource before it transfers leadership.
 */
export interface FollowsLeader {
  /**
   * Releases the resource that moves with the leader (the virtual address) on this machine. Resolves when the resource
   * is released, or cannot be released.
   */
  leave(): Promise<void>
  /**
   * Called after an attempt to transfer leadership. If this member is still the leader, it keeps the resource that
   * moves with the leader (the virtual address).
   */
  stay(): void
  /** Returns true if the member's machine can hold the resource that moves with the leader (the virtual address). */
  suits(member: number): boolean
}

/** The reason why a leader transfers leadership, as it is recorded in the audit trail. */
export type HandOverReason =
  'asked' | 'drained' | 'stopping' | 'hardlock' | 'address' | 'disk' | 'witness' | 'preferred'

/** Passes the audit trail entry about a transfer of leadership to the next leader, which then writes the entry. */
export interface SuccessorLines {
  offer(to: number, line: DutyRequest): void
}

interface Why {
  readonly reason: HandOverReason
  /** The administrator who requested the transfer of leadership, or '' if the transfer is automatic. */
  readonly by: string
}

/**
 * Transfers leadership from this node to another member. If the caller names no member, the best candidate is chosen.
 */
export class HandOvers {
  readonly #replica: () => Replica | undefined
  readonly #members: () => readonly MemberEntry[]
  readonly #clock: Clock
  readonly #timeoutMs: number
  readonly #isConnected: (id: number) => boolean
  readonly #isHung: (id: number) => boolean
  readonly #mayLead: (id: number) => boolean
  readonly #outcomes: Outcomes
  readonly #successors: FollowsLeader | undefined
  readonly #lines: SuccessorLines | undefined
  readonly #announce: (to: number) => number
  /**
   * The members that failed to take over leadership in this term, ordered by the time of their last attempt, oldest
   * first.
   */
  #refusers: { readonly term: number; readonly ids: readonly number[] } = { term: 0, ids: [] }
  /** The transfers of leadership that administrators have requested and that are still in progress. */
  readonly #requested = new Set<Promise<Result>>()

  constructor(options: {
    replica: () => Replica | undefined
    members: () => readonly MemberEntry[]
    clock: Clock
    timeoutMs: number
    isConnected: (id: number) => boolean
    isHung?: ((id: number) => boolean) | undefined
    /**
     * Returns true if the member has recently proved that it has a hardlock (USB or TPM key), or if the license
     * requires none.
     */
    mayLead: (id: number) => boolean
    outcomes: Outcomes
    lines?: SuccessorLines | undefined
    successors?: FollowsLeader | undefined
    /**
     * Notifies the clients that member `to` is about to become the leader. Returns the time in ms that the clients need
     * to connect to that member.
     */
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

  /**
   * Transfers leadership to another member, if any member can take over. A transfer that an administrator has requested
   * takes priority over this one.
   */
  async handOver(reason: HandOverReason, to?: number): Promise<void> {
    if (this.#requested.size > 0) {
      // An administrator's transfer of leadership is in progress. Wait for its end only if this node is stopping; for
      // every other reason, the caller tries again later.
      if (reason !== 'stopping') return
      await Promise.allSettled(this.#requested)
      if (!this.#replica()!.isServing) return
    }
    if (this.successor() !== undefined) await this.#transfer(to, { reason, by: '' })
  }

  /**
   * Returns true if the member could take over as leader now, including the virtual address that moves with the leader.
   */
  suits(id: number): boolean {
    return this.#unsuitability(id) === 0 && this.#candidates().includes(id)
  }

  /**
   * Returns the member that is best suited to become the next leader, or undefined if no member can take over. Drained
   * members (in maintenance) and witnesses (meant only to vote) are excluded. The order of preference is: no recent
   * failure to take over, able to hold the virtual address, longest replicated log.
   */
  successor(): number | undefined {
    return this.#candidates()[0]
  }

  /** Returns the ids of the members that could take over leadership, with the best candidate first. */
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
          this.#unsuitability(a.id) - this.#unsuitability(b.id) ||
          b.match - a.match ||
          Number(b.recentActive) - Number(a.recentActive) ||
          a.id - b.id,
      )
      .map(({ id }) => id)
  }

  #unsuitability(id: number): number {
    return this.#successors?.suits(id) === false ? 1 : 0
  }

  /**
   * Returns a member's position among the members that failed to take over leadership in this term, or 0 if it has not
   * failed. The member that failed first is asked again first.
   */
  #refusedAt(id: number): number {
    const { term, ids } = this.#refusers
    return term === this.#replica()!.leadership.term ? ids.indexOf(id) + 1 : 0
  }

  #noteRefusal(id: number, term: number): void {
    const before = this.#refusers.term === term ? this.#refusers.ids : []
    this.#refusers = { term, ids: [...before.filter((each) => each !== id), id] }
  }

  /**
   * Transfers leadership for an administrator who waits for the result. Retries a failed transfer a limited number of
   * times while the target is connected, because the target may only have been too busy to take over in time.
   */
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

  /**
   * Makes one attempt to transfer leadership.
   *
   * @param wanted the id of the next leader, or undefined if any member may lead next
   */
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
    await this.#successors?.leave()
    this.#lines?.offer(to, line)
    const result = await this.#transferTo(to, term, wanted === undefined)
    if (!result.ok && this.#replica()!.leadership.term === term) this.#noteRefusal(to, term)
    this.#successors?.stay()
    return result
  }

  async #transferTo(to: number, term: number, isAnyRight: boolean): Promise<Result> {
    const replica = this.#replica()!
    if (replica.leadership.term === term) replica.raft.transferLeader(to)
    replica.schedule()
    const result = await this.#outcomes.until(
      () => {
        const now: Leadership = this.#replica()!.leadership
        if (now.term === term && now.role === 'leader') {
          // The transfer of leadership has failed if Raft has given it up (after an election timeout), or if the target
          // is disconnected and so will never answer.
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
