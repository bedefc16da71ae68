import type { Limits } from './limits.ts'
import type { Link } from './link.ts'

/**
 * Judges the silence of a leader: when it gets a ping, and when it is suspected.
 *
 * Each time that a suspected leader answers after all, the next suspicion takes twice as long. So the clients of a busy
 * leader do not add to its work.
 */
export class LeaderSilence {
  readonly #limits: Limits
  readonly #keepAliveMs: number
  readonly #isWaiting: () => boolean
  /** How often the leader was suspected and answered after all, and when it did so last. */
  #falseAlarms = 0
  #falseAlarmMs = 0
  /** Until then a new leader may be slow without being suspected. */
  #busyUntilMs = Number.NEGATIVE_INFINITY

  /** @param isWaiting whether a request waits for an answer */
  constructor(limits: Limits, keepAliveMs: number, isWaiting: () => boolean) {
    this.#limits = limits
    this.#keepAliveMs = keepAliveMs
    this.#isWaiting = isWaiting
  }

  /** The factor by which false alarms have made the waits longer. */
  get patience(): number {
    return 2 ** this.#falseAlarms
  }

  noteFalseAlarm(nowMs: number): void {
    this.#falseAlarms = Math.min(this.#falseAlarms + 1, this.#limits.falseAlarmsMax)
    this.#falseAlarmMs = nowMs
  }

  /** All clients come back to a new leader at once, so its first answers are slow. */
  noteNewLeader(nowMs: number): void {
    this.#busyUntilMs = nowMs + this.#limits.newLeaderMs
  }

  /** Pings the leader if that is due. Returns the time of the next check, or undefined if a ping got no answer in time. */
  watch(link: Link, nowMs: number): number | undefined {
    const { waitProbeMs } = this.#limits
    const probeMs = nowMs < this.#busyUntilMs ? waitProbeMs : this.#limits.probeMs
    const silenceMs = this.#silenceMs(nowMs)
    if (link.pingedMs !== undefined) {
      const silentMs = nowMs - Math.max(link.heardMs, link.pingedMs)
      return silentMs < silenceMs ? nowMs + silenceMs - silentMs : undefined
    }
    let dueMs = link.heardMs + this.#keepAliveMs
    // An answer is due. Or a request waits in a queue of the cluster, where silence is normal.
    if (link.awaitedMs !== undefined) dueMs = Math.min(dueMs, link.awaitedMs + probeMs)
    else if (this.#isWaiting()) dueMs = Math.min(dueMs, link.heardMs + waitProbeMs)
    if (nowMs < dueMs) return dueMs
    link.ping()
    return nowMs + silenceMs
  }

  isSilent({ pingedMs, heardMs }: Link, nowMs: number): boolean {
    return pingedMs !== undefined && nowMs - Math.max(heardMs, pingedMs) >= this.#silenceMs(nowMs)
  }

  /** How long the leader may leave a ping unanswered. */
  #silenceMs(nowMs: number): number {
    const { silenceMs, calmMs } = this.#limits
    if (nowMs - this.#falseAlarmMs >= calmMs) this.#falseAlarms = 0
    return silenceMs * this.patience
  }
}
