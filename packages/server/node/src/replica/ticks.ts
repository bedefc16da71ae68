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
 * Converts the timing settings to Raft ticks. A tick is a fraction of the heartbeat interval, because Raft notices a
 * timeout only at a tick. With short ticks, an election starts almost exactly at the timeout, and the next candidate
 * follows soon after.
 */
export function ticksOf({ heartbeatMs, electionMs }: Config['timing']): Ticks {
  const fitting = Math.floor(heartbeatMs / limits.tickMsMin)
  const heartbeatTick = Math.max(1, Math.min(limits.ticksPerHeartbeatMax, fitting))
  const tickMs = heartbeatMs / heartbeatTick
  return { tickMs, heartbeatTick, electionTick: Math.round(electionMs / tickMs) }
}
