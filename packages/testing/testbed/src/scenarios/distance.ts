import { networkOf } from '../network/network-of.ts'
import type { Scenario } from './scenario.ts'

/** In each direction at each member: between two members, the way there and back takes four times as long. */
const DELAY_MS = [2, 10] as const
/** Answers for every client before the members are close again. */
const ROUNDS = 10

export const distance: Scenario = {
  name: 'distance',
  summary: `all packets of a member take ${DELAY_MS[0]} to ${DELAY_MS[1]} ms longer, as between cities`,
  needs: 'network',
  async run(trial) {
    const { system, random } = trial
    const network = networkOf(system)
    const delayMs = random.integer(...DELAY_MS)
    await trial.fault(`${delayMs} ms on each way`, async () => {
      await Promise.all(system.members.map((member) => network.delay(member, delayMs)))
      for (let round = 0; round < ROUNDS; round++) await system.load.answered()
    })
    await trial.mend('close again', () => network.heal())
  },
}
