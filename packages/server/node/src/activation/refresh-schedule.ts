const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
const DAY_MS = 24 * HOUR_MS

/**
 * The delays before a failed refresh of the license key is retried: after the first failure, after the second, and
 * after each later one.
 */
const RETRY_MS = [5 * MINUTE_MS, 15 * MINUTE_MS, HOUR_MS]
/**
 * The number of failed refreshes of the license key after which the vendor's alternative URL is used, until the next
 * day.
 */
const FAILURES_OF_FIRST_URL = 3
/**
 * The pause before the leader asks the vendor again for more license units, for each outcome of the last question: the
 * vendor has none, has more, or did not say.
 */
const UNITS_PAUSE_MS = { none: MINUTE_MS, more: 5 * MINUTE_MS, unanswered: 15 * MINUTE_MS }
/** How often the leader checks for users who were refused a license. Each check reads the whole log of refusals. */
const UNITS_CHECK_INTERVAL_MS = 10_000

export interface RefreshTimes {
  /**
   * The current time in epoch milliseconds, by the clock that the ledger uses to check the validity of license keys.
   */
  readonly calendarMs: number
  /** The time of the last refresh of the license key that the vendor answered, or 0 if there was none. */
  readonly refreshedMs: number
  /** The time of any midnight in the time zone of the license key. It defines where the hours of a day begin. */
  readonly midnightMs: number
  /**
   * The UUID of the cluster. It determines the offset within the hour at which the license key is refreshed, so that
   * the customers do not all call the vendor at once.
   */
  readonly clusterUuid: string
  readonly hour: number
}

/** Returns the most recent time at which the daily refresh of the license key became due. */
export function dueMs({ calendarMs, midnightMs, clusterUuid, hour }: RefreshTimes): number {
  const jitterMs = Number.parseInt(clusterUuid.slice(0, 8), 16) % HOUR_MS
  const phaseMs = (midnightMs + hour * HOUR_MS + jitterMs) % DAY_MS
  return calendarMs - ((calendarMs - phaseMs + DAY_MS) % DAY_MS)
}

/**
 * Schedules one leader's attempts to refresh the license key: once a day, with retries until an attempt succeeds. A new
 * leader starts with no counted failures, and repeats the pending request.
 */
export class RefreshSchedule {
  #failures = 0
  #retryMs = Number.NEGATIVE_INFINITY
  #dueMs = 0
  #hasMoreUnits = false
  #askUnitsMs = Number.NEGATIVE_INFINITY

  /**
   * Returns true if today's refresh of the license key has not succeeded yet or the vendor has more units, and the
   * delay after the last failure has passed.
   *
   * @param nowMs the monotonic time of this process
   */
  isDue(times: RefreshTimes, nowMs: number): boolean {
    const due = dueMs(times)
    if (due !== this.#dueMs) {
      this.#dueMs = due
      this.#failures = 0
      this.#retryMs = Number.NEGATIVE_INFINITY
    }
    return (times.refreshedMs < due || this.#hasMoreUnits) && nowMs >= this.#retryMs
  }

  /**
   * Returns true if it is time to check whether users are refused for lack of license units, and in that case schedules
   * the next check.
   */
  beginUnitsCheck(nowMs: number): boolean {
    if (nowMs < this.#askUnitsMs) return false
    this.#askUnitsMs = nowMs + UNITS_CHECK_INTERVAL_MS
    return true
  }

  /**
   * Records the vendor's answer to whether a new license key would have more units than the current one. If so, the
   * cluster should fetch a new key. `hasMore` is undefined if the vendor did not say.
   */
  askedForUnits(hasMore: boolean | undefined, nowMs: number): void {
    this.#hasMoreUnits = hasMore === true
    this.#askUnitsMs =
      nowMs + UNITS_PAUSE_MS[hasMore === undefined ? 'unanswered' : hasMore ? 'more' : 'none']
  }

  /** Records a successful refresh of the license key. */
  succeeded(): void {
    this.#hasMoreUnits = false
    this.#failures = 0
    this.#retryMs = Number.NEGATIVE_INFINITY
  }

  /** Returns the vendor URL for the next attempt: the first URL, or the alternative one after repeated failures. */
  urlOf(urls: readonly [string, ...string[]]): string {
    return this.#failures < FAILURES_OF_FIRST_URL ? urls[0] : (urls[1] ?? urls[0])
  }

  /**
   * Records a failed attempt to refresh the license key.
   *
   * @returns the delay until the next attempt, in milliseconds
   */
  failed(nowMs: number): number {
    const pauseMs = RETRY_MS[Math.min(this.#failures, RETRY_MS.length - 1)]!
    this.#failures += 1
    this.#retryMs = nowMs + pauseMs
    return pauseMs
  }
}
