import type { Config } from '../config/schema.ts'
import { limits } from '../limits.ts'

/** The timing settings, converted to the ticks in which Raft measures time. */
export interface Ticks {
  readonly tickMs: number
  /** The number of Raft ticks between two heartbeats. */
  readonly heartbeatTick: number
  /**
   * The election timeout: the number of Raft ticks without a message from the leader after which it may be replaced.
   */
  readonly electionTick: number
}

/**
 * Converts the timing settings to Raft ticks. A heartbeat interval has several ticks, so that a hung leader is replaced
 * within one tick of the election timeout, and the next candidate starts only a few ticks later.
 */
export function ticksOf({ heartbeatMs, electionMs }: Config['timing']): Ticks {
  const fitting = Math.floor(heartbeatMs / limits.tickMsMin)
  const heartbeatTick = Math.max(1, Math.min(limits.ticksPerHeartbeatMax, fitting))
  const tickMs = heartbeatMs / heartbeatTick
  return { tickMs, heartbeatTick, electionTick: Math.round(electionMs / tickMs) }
}
