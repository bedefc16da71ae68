import type { Config } from '../config/schema.ts'
import { limits } from '../limits.ts'
import { ticksOf } from '../replica/ticks.ts'

/**
 * Returns the silence after which followers may probe this leader's machine with TCP connects, and replace the leader
 * before the election timeout. Returns undefined if probes are not allowed, because lease-based reads rely on that
 * timeout.
 */
export function probeAfterMs({ reads, timing }: Pick<Config, 'reads' | 'timing'>): number | undefined {
  if (reads.mode === 'lease') return undefined
  const lateMs = timing.heartbeatMs + limits.probeLateTicks * ticksOf(timing).tickMs
  return Math.round(
    Math.max(lateMs, (timing.electionMs * limits.probeAfterGaps) / limits.probeGapsPerElection),
  )
}
