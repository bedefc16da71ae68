import type { Random } from '@tranca/tool'
import { later, type Stage } from './fault.ts'

/** Time between two looks at whether it holds something, and how often somebody looks. */
const lookMs = 20
const looksMax = 100

/**
 * A client dies while it holds something, and early enough: the cluster notices it, and gives to others what it had. Most
 * clients of the other faults die with empty hands, or too late.
 */
export function loseClient(stage: Stage, random: Random): void {
  if (random.chance(0.3)) return
  const application = random.pick(stage.applications)
  const backMs = random.exponential(1_000)
  let looks = 0
  const strike = (): void => {
    if (!application.holds) {
      if (++looks < looksMax) later(stage, lookMs, strike)
      return
    }
    stage.world.trace.say('--', `${application.host.name} dies with what it holds`)
    application.crash()
    later(stage, backMs, () => application.start())
  }
  later(stage, random.between(500, 3_000), strike)
}
