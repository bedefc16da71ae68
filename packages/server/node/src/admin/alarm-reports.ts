import type { RequestOf } from '@tranca/protocol'
import { alarmSetup } from '../environment/systemd-units.ts'
import type { NodeContext } from '../parts/context.ts'
import type { Part } from '../parts/part.ts'

type Request = RequestOf<'node.alarms'>

/**
 * The maximum duration of one alarm job's turn (its exclusive right to send alarms). If the job dies during its turn,
 * the other members' jobs wait no longer than this.
 */
const TURN_MS = 30_000
/**
 * The maximum number of stored reports of alarm jobs, so that all of them fit into one protocol frame. Above this
 * number, the oldest report is dropped.
 */
const REPORTS_MAX = 12

/**
 * Stores the last report of each member's alarm job (`tranca alarm`), and lets one job at a time send alarms. The
 * reports are kept only in memory, because the jobs send them again every minute.
 */
export class AlarmReports implements Part {
  readonly #context: NodeContext
  readonly #reports = new Map<number, NonNullable<Request['report']> & { readonly atMs: number }>()
  #turn: { readonly member: number; readonly untilMs: number } | undefined

  constructor(context: NodeContext) {
    this.#context = context
  }

  exchange({ report, wantsTurn }: Request): object {
    const nowMs = this.#context.environment.clock.nowMs()
    if (this.#turn !== undefined && nowMs >= this.#turn.untilMs) this.#turn = undefined
    if (report !== undefined) {
      const { member } = report
      this.#reports.delete(member)
      this.#reports.set(member, { ...report, atMs: nowMs })
      if (this.#reports.size > REPORTS_MAX) this.#reports.delete(this.#reports.keys().next().value!)
      if (wantsTurn) this.#turn ??= { member, untilMs: nowMs + TURN_MS }
      else if (this.#turn?.member === member) this.#turn = undefined
    }
    const reports = this.#aged().map(({ member, ageMs, memory }) => ({ member, ageMs, memory }))
    return { reports, ...(this.#turn && { turn: this.#turn.member }) }
  }

  async examine(): Promise<object> {
    const isConfigured = await alarmSetup()
    const jobs = this.#aged().map(({ memory: _, ...job }) => job)
    return { alarms: { jobs, ...(isConfigured !== undefined && { isConfigured }) } }
  }

  #aged() {
    const nowMs = this.#context.environment.clock.nowMs()
    return [...this.#reports.values()].map(({ atMs, ...report }) => ({
      ...report,
      ageMs: Math.floor(nowMs - atMs),
    }))
  }
}
