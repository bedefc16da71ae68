import { fitted } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'
import { FrameKind } from '../peers/frames.ts'
import type { PeerHub } from '../peers/peer-hub.ts'
import { ticksOf } from '../replica/ticks.ts'

/** A shorter time without a leader is an ordinary election. */
const OUTAGE_MS = 3_000
/** In election time-outs. After this time, a member has noticed that it has no leader or no majority. */
const NOTICE_ELECTIONS = 4
/** The others may elect a leader before a survivor has reached them again. Its report counts for so long. */
export const LATE_REPORT_MS = 15_000

/** What a member that kept running knows of the time without a leader. */
interface Report {
  readonly member: number
  /** When it last had a leader, by the clock of this process. */
  readonly ledMs: number
  /** The voters that it did not reach while it had no majority. */
  readonly away: readonly number[]
}

export interface Outage {
  readonly reason: 'noMajority' | 'noLeader' | 'stopped' | 'paused'
  readonly name: string
  readonly value: string
  /** Absent: no member has seen it begin. */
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
 * Finds out for how long nobody led, and why. Nothing can be written in that time, and the next leader may just have
 * started. So each voter sends what it has seen to the candidate, ahead of its vote.
 */
export class Outages implements Part {
  readonly messages = new Map([[FrameKind.outage, (from: number, bytes: Buffer) => this.#hear(from, bytes)]])
  readonly #context: NodeContext
  readonly #peers: Pick<PeerHub, 'isConnected' | 'send'>
  readonly #noticeMs: number
  readonly #reports = new Map<number, Report>()
  readonly #away = new Set<number>()
  /** Undefined: it has had no leader since its start, or since its last pause. */
  #ledMs: number | undefined
  /** A report that may have missed the election: this member's own, or at the leader that of another. */
  #late: (Report & { readonly untilMs: number }) | undefined
  #tickMs: number | undefined
  /** This process stood still, so its idea of the leader may be outdated. */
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
      this.#led(nowMs - (isServing ? 0 : raft.silentTicks * ticksOf(config.timing).tickMs))
      this.#passLateReport(nowMs)
      return
    }
    const away = confState.voters.filter((id) => id !== config.id && !this.#peers.isConnected(id))
    if (away.length >= confState.voters.length / 2) for (const id of away) this.#away.add(id)
  }

  serving(): void {
    this.#led(this.#context.environment.clock.nowMs())
  }

  preVoted(candidate: number): void {
    const nowMs = this.#context.environment.clock.nowMs()
    this.#checkPause(nowMs)
    const own = this.#ownReport()
    if (own) this.#send(candidate, own, nowMs)
  }

  /** For a member that has just been elected. The member that had a leader last knows best: the others were cut off. */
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

  /** report = milliseconds without a leader(8) id(8)* */
  #send(to: number, { ledMs, away }: Report, nowMs: number): boolean {
    const body = Buffer.alloc(8 + 8 * away.length)
    for (const [at, number] of [nowMs - ledMs, ...away].entries()) body.writeDoubleBE(number, 8 * at)
    return this.#peers.send(to, FrameKind.outage, [[body]])
  }

  #passLateReport(nowMs: number): void {
    const late = this.#late
    if (late === undefined) return
    const { isServing, leadership } = this.#context.replica()!
    if (
      nowMs > late.untilMs ||
      (isServing ? this.#revise(late, nowMs) : this.#send(leadership.leader, late, nowMs))
    )
      this.#late = undefined
  }

  /** A member that lost its leader before the outage began was only cut off, and explains nothing. */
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

  #led(atMs: number): void {
    const own = this.#away.size > 0 && this.#ownReport()
    if (own) this.#late = { ...own, untilMs: atMs + LATE_REPORT_MS }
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

  /** @throws on what is no report */
  #hear(member: number, bytes: Buffer): void {
    const [ageMs = -1, ...away] = Array.from({ length: Math.min(bytes.length / 8, 64) }, (_, at) =>
      bytes.readDoubleBE(8 * at),
    )
    if (!(ageMs >= 0 && ageMs < 2 ** 48)) throw new RangeError(`${ageMs} in place of a time without a leader`)
    const { environment, replica } = this.#context
    const nowMs = environment.clock.nowMs()
    const report = { member, ledMs: nowMs - ageMs, away }
    if (replica()?.leadership.role !== 'leader') this.#reports.set(member, report)
    else if (away.length > 0) this.#late = { ...report, untilMs: nowMs + LATE_REPORT_MS }
  }
}
