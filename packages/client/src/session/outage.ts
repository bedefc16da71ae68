import { SessionLostError, TrancaError } from '../errors.ts'
import type { Clock, Timer } from '../runtime/clock.ts'
import { Countdown, READ_MS } from '../runtime/countdown.ts'
import { givesBack } from './undo.ts'

/** The interval at which a session with waiting calls checks that the cluster still answers. */
const PROBE_MS = READ_MS
/**
 * The shortest wait for the answer to a probe, which is a read that tests whether the cluster answers. A failover takes
 * less time, so it does not count as an outage even if the connector's `patienceMs` is short.
 */
const PROBE_WAIT_MIN_MS = 3_000

interface Parts {
  readonly clock: Clock
  readonly patienceMs: number
  readonly opened: Promise<unknown>
  /** Sends a read that only a leader with a majority answers. */
  probe(): Promise<unknown>
}

/**
 * Decides for one session of a connector with `failFast` whether the cluster is known to be down. The cluster counts as
 * down once the opening of the session, or a probe (a test read), has had no answer for `patienceMs`; a probe gets at
 * least `PROBE_WAIT_MIN_MS`. The time that a call itself waits does not count, because the call may be waiting for a
 * busy lock.
 */
export class OutageDetector {
  readonly #parts: Parts
  /** One callback for each call that waits for the cluster. The callback fails its call when an outage is detected. */
  readonly #waiting = new Set<() => void>()
  /** The time until the cluster counts as down if it does not answer. Undefined while no answer is awaited. */
  #untilDown: Countdown | undefined
  #timer: Timer | undefined

  /**
   * Creates the outage detector of one session.
   *
   * @param before the detector of the previous session. An outage that it has detected lasts until the new session
   *   opens.
   */
  constructor(parts: Parts, before: OutageDetector | undefined) {
    this.#parts = parts
    if (before !== undefined) this.#untilDown = before.#untilDown
    this.#endOnAnswer(parts.opened)
  }

  get patienceMs(): number {
    return this.#parts.patienceMs
  }

  get isDown(): boolean {
    return this.#untilDown?.leftMs() === 0
  }

  /** Records that a call has begun to wait for the session to open. Returns the time until the cluster counts as down. */
  beginOpeningWait(): Countdown {
    this.#untilDown ??= new Countdown(this.#parts.clock, this.#parts.patienceMs)
    return this.#untilDown
  }

  /** Calls `fail` if the cluster turns out to be down before `answer` settles. */
  watch(answer: Promise<unknown>, fail: () => void): void {
    const forget = (): void => void this.#waiting.delete(fail)
    this.#waiting.add(fail)
    answer.then(forget, forget)
    this.#timer ??= this.#parts.clock.setTimer(this.#check, PROBE_MS)
  }

  stop(): void {
    if (this.#timer !== undefined) this.#parts.clock.clearTimer(this.#timer)
  }

  readonly #check = (): void => {
    const { clock, patienceMs, probe } = this.#parts
    this.#timer = this.#waiting.size === 0 ? undefined : clock.setTimer(this.#check, PROBE_MS)
    if (this.isDown) for (const fail of this.#waiting) fail()
    else if (this.#untilDown === undefined && this.#waiting.size > 0) {
      this.#untilDown = new Countdown(clock, Math.max(patienceMs, PROBE_WAIT_MIN_MS))
      this.#endOnAnswer(probe())
    }
  }

  /** Ends the outage when the cluster answers. A refusal is an answer too. */
  #endOnAnswer(answer: Promise<unknown>): void {
    const end = (outcome: unknown): void => {
      if (!(outcome instanceof SessionLostError)) this.#untilDown = undefined
    }
    answer.then(end, end)
  }
}

/**
 * Returns true if a call of this operation may fail at once while the cluster is down. An operation that releases
 * something that the session holds may not: the session may outlive the outage, so the request must still be delivered.
 * Nor may `lock.lease`, because the request may already have taken effect, and the lock would then stay held for hours
 * without the caller's knowledge.
 */
export function mayFailFast(operation: string): boolean {
  return operation === 'seat.release' || !(givesBack.has(operation) || operation === 'lock.lease')
}

/**
 * Returns the error for a call that found no leader, or got no session, within the connector's `patienceMs`.
 *
 * @param reachedLimit a sentence that names the credential's limit of sessions, if the leader refuses for that reason
 */
export function unreachable(
  what: string,
  detail: TrancaError['detail'],
  patienceMs: number,
  reachedLimit: string | undefined,
  emergencyProblem?: string,
): TrancaError {
  const answers = Object.entries(detail.addresses ?? {}).map(([address, said]) => `${address}: ${said}`)
  const noKey = emergencyProblem === undefined ? '' : `, and no emergency can begin: ${emergencyProblem}`
  const message =
    reachedLimit !== undefined
      ? `${what}: no session was opened within ${patienceMs} ms: ${reachedLimit}`
      : `${what}: no leader was found within ${patienceMs} ms (${answers.join('; ')})${noKey}`
  return new TrancaError('unreachable', message, { detail: { ...detail, deadlineMs: patienceMs } })
}
