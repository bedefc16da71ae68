import { fitted } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { FrameKind } from '../peers/frames.ts'
import type { PeerHub } from '../peers/peer-hub.ts'
import { ticksOf } from '../replica/ticks.ts'

/**
 * The lower bound for the time without a leader that counts as an outage. A shorter time is an ordinary election,
 * unless a member reports that it could not reach a majority.
 */
const OUTAGE_MS = 3_000
/**
 * The time, in election timeouts, after which a member has certainly detected that it has no leader or cannot reach a
 * majority.
 */
const NOTICE_ELECTIONS = 4
/**
 * The time for which a late report about an outage is still accepted. The other members may elect a leader before a
 * member that ran throughout the outage has reconnected to them.
 */
export const LATE_REPORT_MS = 15_000

/** The observations of one member that kept running while the cluster had no leader. */
interface Report {
  readonly member: number
  /** The time at which the reporting member last had a leader, converted to the clock of this process. */
  readonly ledMs: number
  /** The ids of the voters that the reporting member could not reach while it had no majority. */
  readonly away: readonly number[]
}

export interface Outage {
  readonly reason: 'noMajority' | 'noLeader' | 'stopped' | 'paused'
  readonly name: string
  readonly value: string
  /** The time since the start of the outage. Absent if no member has observed the start. */
  readonly ageMs?: number
}

export function outageDuty(outage: Outage): RequestOf<'incident.changed'> {
  return {
    op: 'incident.changed',
    step: 'interrupted',
    incident: `service ${outage.reason}`,
    kind: 'service.interrupted',
    ...outage,
  }
}

/**
 * Determines for how long the cluster had no leader, and why. Nothing can be written to the Raft log during that time,
 * and the next leader may have only just started. So each voter sends its observations to the candidate before it
 * votes.
 */
export class Outages implements Part {
  readonly messages = new Map([
    [FrameKind.outage, (from: number, bytes: Buffer) => this.#receiveReport(from, bytes)],
  ])
  readonly #context: NodeContext
  readonly #peers: Pick<PeerHub, 'isConnected' | 'send'>
  readonly #noticeMs: number
  readonly #reports = new Map<number, Report>()
  readonly #away = new Set<number>()
  /**
   * The time at which this member last had a leader. Undefined if the member has had no leader since its start, or
   * since its process was last paused.
   */
  #ledMs: number | undefined
  /**
   * A member's report about a time without a leader, which may have missed the election of the new leader. A follower
   * keeps its own report until it has sent it to the leader. The leader keeps a report until it has corrected the
   * recorded outage with it.
   */
  #lateReport: (Report & { readonly untilMs: number }) | undefined
  #tickMs: number | undefined
  /**
   * The latest period in which this process was paused, and the Raft term at that time. While it is set, this member's
   * information about the leader may be outdated.
   */
  #pause: { readonly fromMs: number; readonly untilMs: number; readonly term: number } | undefined

  constructor(context: NodeContext, peers: Pick<PeerHub, 'isConnected' | 'send'>) {
    this.#context = context
    this.#peers = peers
    this.#noticeMs = Math.max(OUTAGE_MS, NOTICE_ELECTIONS * context.config.timing.electionMs)
  }

  tick(): void {
    const { config, environment, replica } = this.#context
    const { raft, isServing, leadership, confState } = replica()!
    const nowMs = environment.clock.nowMs()
    this.#checkPause(nowMs)
    if (this.#pause?.term === leadership.term) return
    if (isServing || (leadership.role !== 'leader' && leadership.leader !== 0)) {
      this.#recordHasLeader(nowMs - (isServing ? 0 : raft.silentTicks * ticksOf(config.timing).tickMs))
      this.#passLateReport(nowMs)
      return
    }
    const away = confState.voters.filter((id) => id !== config.id && !this.#peers.isConnected(id))
    if (away.length >= confState.voters.length / 2) for (const id of away) this.#away.add(id)
  }

  serving(): void {
    this.#recordHasLeader(this.#context.environment.clock.nowMs())
  }

  preVoted(candidate: number): void {
    const nowMs = this.#context.environment.clock.nowMs()
    this.#checkPause(nowMs)
    const own = this.#ownReport()
    if (own) this.#send(candidate, own, nowMs)
  }

  /**
   * Returns the outage that preceded the election of this member, or undefined if it was an ordinary election. The
   * outage begins at the latest time at which any member still had a leader. Members that lost the leader earlier were
   * only disconnected from it.
   */
  beforeElection(): Outage | undefined {
    const { environment, name } = this.#context
    const nowMs = environment.clock.nowMs()
    this.#checkPause(nowMs)
    const [latest] = [this.#ownReport() ?? [], ...this.#reports.values()]
      .flat()
      .sort((a, b) => b.ledMs - a.ledMs)
    if (latest === undefined) return { reason: 'stopped', name, value: '' }
    return nowMs - latest.ledMs < this.#noticeMs && latest.away.length === 0
      ? undefined
      : this.#outageOf(latest, nowMs)
  }

  #outageOf({ member, ledMs, away }: Report, nowMs: number): Outage {
    const nameOf = (id: number): string => this.#context.members.find(id)?.name ?? String(id)
    const value = fitted(away.map(nameOf).sort().join(', '))
    return {
      reason: value === '' ? 'noLeader' : 'noMajority',
      name: nameOf(member),
      value,
      ageMs: Math.round(nowMs - ledMs),
    }
  }

  #ownReport(): Report | undefined {
    return this.#ledMs === undefined
      ? undefined
      : { member: this.#context.config.id, ledMs: this.#ledMs, away: [...this.#away] }
  }

  /**
   * Sends a report about an outage to another member. The body is a list of 8-byte floats: the milliseconds without a
   * leader, and then the id of each unreachable voter.
   */
  #send(to: number, { ledMs, away }: Report, nowMs: number): boolean {
    const body = Buffer.alloc(8 + 8 * away.length)
    for (const [at, number] of [nowMs - ledMs, ...away].entries()) body.writeDoubleBE(number, 8 * at)
    return this.#peers.send(to, FrameKind.outage, [[body]])
  }

  #passLateReport(nowMs: number): void {
    const late = this.#lateReport
    if (late === undefined) return
    const { isServing, leadership } = this.#context.replica()!
    if (
      nowMs > late.untilMs ||
      (isServing ? this.#revise(late, nowMs) : this.#send(leadership.leader, late, nowMs))
    )
      this.#lateReport = undefined
  }

  /**
   * Corrects a recorded outage of unknown cause with a member's late report, and returns true if the correction was
   * proposed. The report is not used if the member lost its leader before the outage began: that member was only cut
   * off, which does not explain the outage.
   */
  #revise(report: Report, nowMs: number): boolean {
    const { environment, ledger, replica } = this.#context
    const lostMs = environment.clock.wallMs() - (nowMs - report.ledMs)
    const unseen = ledger()
      .incidents.open()
      .find(
        ({ about, count, sinceMs, end }) =>
          ['stopped', 'paused'].includes(about.reason) &&
          count === 1 &&
          end !== undefined &&
          sinceMs - this.#noticeMs < lostMs &&
          lostMs < end.wallMs,
      )
    if (unseen === undefined) return false
    return replica()!.proposeDuty({
      ...outageDuty(this.#outageOf(report, nowMs)),
      step: 'revised',
      incident: unseen.about.incident,
    })
  }

  #recordHasLeader(atMs: number): void {
    const own = this.#away.size > 0 && this.#ownReport()
    if (own) this.#lateReport = { ...own, untilMs: atMs + LATE_REPORT_MS }
    this.#ledMs = atMs
    if (this.#away.size > 0) this.#away.clear()
    if (this.#reports.size > 0) this.#reports.clear()
  }

  #checkPause(nowMs: number): void {
    const replica = this.#context.replica()!
    const { term } = replica.leadership
    const fromMs = this.#tickMs ?? nowMs
    this.#tickMs = nowMs
    if (nowMs - fromMs > this.#noticeMs) {
      this.#pause = { fromMs, untilMs: nowMs, term }
      this.#ledMs = undefined
    }
    const pause = this.#pause
    if (pause === undefined || nowMs - pause.untilMs < this.#noticeMs) return
    this.#pause = undefined
    if (!replica.isServing || pause.term !== term) return
    const duty = outageDuty({ reason: 'paused', name: this.#context.name, value: '' })
    replica.proposeDuty({ ...duty, step: 'began', ageMs: Math.round(nowMs - pause.fromMs) })
    replica.proposeDuty({ ...duty, step: 'ended', ageMs: Math.round(nowMs - pause.untilMs) })
  }

  /**
   * Stores another member's report about the time without a leader.
   *
   * @throws if the bytes are not a valid report
   */
  #receiveReport(member: number, bytes: Buffer): void {
    const [ageMs = -1, ...away] = Array.from({ length: Math.min(bytes.length / 8, 64) }, (_, at) =>
      bytes.readDoubleBE(8 * at),
    )
    if (!(ageMs >= 0 && ageMs < 2 ** 48)) throw new RangeError(`${ageMs} in place of a time without a leader`)
    const { environment, replica } = this.#context
    const nowMs = environment.clock.nowMs()
    const report = { member, ledMs: nowMs - ageMs, away }
    if (replica()?.leadership.role !== 'leader') this.#reports.set(member, report)
    else if (away.length > 0) this.#lateReport = { ...report, untilMs: nowMs + LATE_REPORT_MS }
  }
}
