import { limits } from '../limits.ts'
import type { Ticks } from '../replica/ticks.ts'

/**
 * The action that a follower takes in this tick to check the machine of a silent leader.
 * - `probe`: open a TCP connection to the leader's port for members.
 * - `probeBoth`: also connect to its port for clients, because a kernel does not answer at a port whose backlog is
 *   full.
 * - `gone`: treat the machine as down, because no probe was answered.
 */
export type DetectorStep = 'wait' | 'probe' | 'probeBoth' | 'gone'

/** The data about a silent leader that a follower has in one tick. */
export interface Silence {
  /** The number of ticks since the leader's last message. */
  readonly ticks: number
  /**
   * The length of silence after which followers may probe the leader's machine. The leader itself announces this value.
   */
  readonly probeAfterMs: number
  /** The shortest of the latest round-trip times to the leader. */
  readonly roundTripMs: number
}

/**
 * Distinguishes a busy leader from a leader whose machine is down: a kernel answers a TCP connect even while the
 * process is paused. This class has no clock and no network.
 *
 * It measures time only in ticks. A process reads its sockets between two ticks, and a pause of any length is one tick.
 * So a follower that was itself paused or starved of CPU does not blame the leader for that time.
 */
export class MachineDetector {
  readonly #ticks: Ticks
  /** The number of consecutive probes of the leader's machine that got no response. */
  #unanswered = 0
  /**
   * The number of probes that can be unanswered only because of the round-trip time. If more are unanswered when a
   * response arrives, the network has lost a probe.
   */
  #inFlightMax = 1
  /** The number of ticks since the last probe was sent. */
  #waited = 0
  /**
   * `#silentTicks` is the length of the leader's silence at the last tick, and `#answeredTicks` is its length when a
   * probe was last answered.
   */
  #silentTicks = 0
  #answeredTicks = 0
  /**
   * The number of remaining ticks during which the network is assumed to lose packets. During that time, more probes
   * must fail before the leader's machine is treated as down.
   */
  #lossyTicks = 0

  constructor(ticks: Ticks) {
    this.#ticks = ticks
  }

  /** True while probes have been sent and their responses are still expected. */
  get isProbing(): boolean {
    return this.#unanswered > 0
  }

  /**
   * Advances the detector by one tick, and returns the action to take.
   *
   * @param silence undefined if there is no leader whose machine may be probed
   */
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

  /**
   * Records that the leader's machine has answered a probe. The machine may still fail while the leader stays silent,
   * so probing starts again later.
   */
  answered(): void {
    if (this.#unanswered > this.#inFlightMax)
      this.#lossyTicks = limits.lossyElections * this.#ticks.electionTick
    this.#unanswered = 0
    this.#answeredTicks = this.#silentTicks
  }
}
