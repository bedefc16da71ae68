import { networkOf } from '../network/network-of.ts'
import { distantMember } from '../network/plan.ts'
import { powerOff } from './lose-machine.ts'
import type { Scenario } from './scenario.ts'

const { name: witness, delayMs } = distantMember

/** The other room takes over and keeps leading, so the rooms are lost in turn. */
export const loseRoom: Scenario = {
  name: 'lose-room',
  summary: `power-off in one of two rooms, with a witness that is ${2 * delayMs} ms away`,
  needs: 'network',
  async run(trial) {
    const { system } = trial
    if (trial.number === 1) {
      await system.declareWitness(witness)
      // It starts again, so that it has measured only the long round trips.
      await system.stop(witness)
      system.hardlocks?.pull(witness)
      await networkOf(system).delay(witness, delayMs)
      await system.start(witness)
      await system.whenHealthy()
    }
    await powerOff.run(trial)
  },
}
