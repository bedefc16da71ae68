import { whyNoClocks } from './clocks/member-clocks.ts'
import { whyNoMount, whyNoShim } from './disks/ability.ts'
import { whyNoNetwork } from './network/ability.ts'
import { whyNoPower } from './power/ability.ts'
import type { Need } from './scenarios/scenario.ts'
import { whyNoWindows } from './windows/windows-members.ts'

/** The reason why a need cannot be met here; `undefined` if it can. */
export const whyNot: Readonly<Record<Need, () => Promise<string | undefined>>> = {
  processes: async () => undefined,
  network: whyNoNetwork,
  compiler: whyNoShim,
  mount: whyNoMount,
  power: whyNoPower,
  clocks: whyNoClocks,
  windows: whyNoWindows,
}
