import { DrillError } from '../errors.ts'
import type { Clocks, ManagedSystem } from '../system.ts'

/** @throws DrillError `CANNOT` if the members have no clocks of their own */
export function clocksOf(system: ManagedSystem): Clocks {
  if (system.clocks !== undefined) return system.clocks
  throw new DrillError('CANNOT', "the members' clocks are this machine's")
}
