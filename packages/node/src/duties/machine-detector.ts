import { limits } from '../limits.ts'
import type { Ticks } from '../replica/ticks.ts'

/**
 * What to do in this tick. `probe`: connect to the leader's port for members. `probeBoth`: also to its port for clients,
 * because a kernel does not answer at a port whose backlog is full. `gone`: no probe was answered.
 */
export type DetectorStep = 'wait' | 'probe' | 'probeBoth' | 'gone'

/** What a follower knows of its leader in one tick. */
export interface Silence {
  /** Ticks since the leader's last message. */
  readonly ticks: number
  /** The leader's own `probeAfterMs`. */
  readonly probeAfterMs: number
  /** The shortest of the latest round trips to the leader. */
  readonly roundTripMs: number
}

/**
 * Tells a leader that is busy from one whose machine is gone: a kernel answers a TCP connect also while its process
 * pauses. It has no clock and no network.
 *
 * It counts only ticks. A process reads its sockets between two ticks, and a pause of any length is one tick. So a
 * follower that was paused or starved concludes nothing from that time.
 */
export class MachineDetector {
  readonly #ticks: Ticks
  /** Probes in a row without an answer. */
  #unanswered = 0
  /** So many probes leave before the answer to the first is due. */
  #inFlightMax = 1
  /** Ticks since the last probe. */
  #waited = 0
  /** The silence at the last tick, and at the last answer. */
  #silentTicks = 0
  #answeredTicks = 0
  /** For so many more ticks, the network counts as one that loses packets. */
  #lossyTicks = 0

  constructor(ticks: Ticks) {
    this.#ticks = ticks
  }

  /** Answers to probes are still expected. */
  get isProbing(): boolean {
    return this.#unanswered > 0
  }

  /** @param silence undefined: there is no leader whose machine may be probed */
  tick(silence: Silence | undefined): DetectorStep {
    const { tickMs, electionTick } = this.#ticks
    if (this.#lossyTicks > 0) this.#lossyTicks--
    if (silence === undefined) this.#unanswered = 0
    if (silence === undefined || silence.ticks <= this.#silentTicks) {
      this.#silentTicks = 0
      this.answered()
    }
    if (silence === undefined) return 'wait'
    this.#silentTicks = silence.ticks
    if (silence.ticks - this.#answeredTicks < Math.round(silence.probeAfterMs / tickMs)) return 'wait'
    const gapTicks = Math.max(1, Math.round(electionTick / limits.probeGapsPerElection))
    const answerTicks = Math.ceil((limits.probeAnswerRoundTrips * silence.roundTripMs) / tickMs)
    this.#inFlightMax = Math.max(1, Math.ceil(answerTicks / gapTicks))
    this.#waited++
    if (this.#unanswered >= (this.#lossyTicks > 0 ? limits.probesLossy : limits.probes)) {
      if (this.#waited < Math.max(limits.probeLastGaps * gapTicks, answerTicks)) return 'wait'
      this.#unanswered = 0
      return 'gone'
    }
    if (this.#unanswered > 0 && this.#waited < gapTicks) return 'wait'
    this.#waited = 0
    return ++this.#unanswered > limits.probesAtOnePort ? 'probeBoth' : 'probe'
  }

  /** The leader's machine has answered a probe. It may still fail during this silence, so the probes begin again later. */
  answered(): void {
    if (this.#unanswered > this.#inFlightMax)
      this.#lossyTicks = limits.lossyElections * this.#ticks.electionTick
    this.#unanswered = 0
    this.#answeredTicks = this.#silentTicks
  }
}
