import type { Limits } from '../limits.ts'
import type { Link } from './link.ts'

/**
 * Decides when a silent leader is pinged, and when it is suspected of having failed.
 *
 * Each time a suspected leader responds after all, the timeout for the next suspicion doubles. This keeps the clients
 * of a busy leader from adding to its load.
 */
export class LeaderSilence {
  readonly #limits: Limits
  readonly #keepAliveMs: number
  readonly #isWaiting: () => boolean
  /**
   * The number of recent false alarms: cases in which the leader was suspected of having failed, and then responded.
   * `#falseAlarmMs` is the time of the last one.
   */
  #falseAlarms = 0
  #falseAlarmMs = 0
  /** The end of the period after a failover in which the new leader gets more time to respond before it is pinged. */
  #busyUntilMs = Number.NEGATIVE_INFINITY

  /** @param isWaiting returns true while a request is waiting for a response */
  constructor(limits: Limits, keepAliveMs: number, isWaiting: () => boolean) {
    this.#limits = limits
    this.#keepAliveMs = keepAliveMs
    this.#isWaiting = isWaiting
  }

  /**
   * The factor by which the timeouts for the leader are multiplied. It doubles each time the leader was wrongly
   * suspected of having failed.
   */
  get patience(): number {
    return 2 ** this.#falseAlarms
  }

  noteFalseAlarm(nowMs: number): void {
    this.#falseAlarms = Math.min(this.#falseAlarms + 1, this.#limits.falseAlarmsMax)
    this.#falseAlarmMs = nowMs
  }

  /**
   * Starts a period in which a new leader gets more time to respond. All clients reconnect to a new leader at once, so
   * its first responses are slow.
   */
  noteNewLeader(nowMs: number): void {
    this.#busyUntilMs = nowMs + this.#limits.newLeaderMs
  }

  /**
   * Pings the leader if a ping is due. Returns the time of the next check, or undefined if a ping was not answered in
   * time.
   *
   * @param mayMove true if `link` goes to the cluster's virtual IP address, which may move to another machine, and no
   *   other connection would report the move. A client with waiting calls then pings at the short interval `probeMs`,
   *   because after a move the new machine resets the old connection only when it receives a packet.
   */
  watch(link: Link, nowMs: number, mayMove: boolean): number | undefined {
    const waitProbeMs = mayMove ? this.#limits.probeMs : this.#limits.waitProbeMs
    const probeMs = nowMs < this.#busyUntilMs ? waitProbeMs : this.#limits.probeMs
    const silenceMs = this.#silenceMs(nowMs)
    if (link.pingedMs !== undefined) {
      const silentMs = nowMs - Math.max(link.heardMs, link.pingedMs)
      return silentMs < silenceMs ? nowMs + silenceMs - silentMs : undefined
    }
    let dueMs = link.heardMs + this.#keepAliveMs
    // Ping soon if nothing has been received since the last request was sent. Wait longer if requests only wait in a
    // queue of the cluster, because silence is normal then.
    if (link.awaitedMs !== undefined) dueMs = Math.min(dueMs, link.awaitedMs + probeMs)
    else if (this.#isWaiting()) dueMs = Math.min(dueMs, link.heardMs + waitProbeMs)
    if (nowMs < dueMs) return dueMs
    link.ping()
    return nowMs + silenceMs
  }

  isSilent({ pingedMs, heardMs }: Link, nowMs: number): boolean {
    return pingedMs !== undefined && nowMs - Math.max(heardMs, pingedMs) >= this.#silenceMs(nowMs)
  }

  /** Returns how long the leader may take to answer a ping before it is suspected of having failed. */
  #silenceMs(nowMs: number): number {
    const { silenceMs, calmMs } = this.#limits
    if (nowMs - this.#falseAlarmMs >= calmMs) this.#falseAlarms = 0
    return silenceMs * this.patience
  }
}
