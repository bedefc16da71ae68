import { networkOf } from '../network/network-of.ts'
import type { Scenario } from './scenario.ts'

const PERCENT = [5, 30] as const
/** Answers for every client before the network is good again. */
const ROUNDS = 20

export const packetLoss: Scenario = {
  name: 'packet-loss',
  summary: `${PERCENT[0]} to ${PERCENT[1]} % of the packets between the members are lost`,
  needs: 'network',
  async run(trial) {
    const { system, random } = trial
    const network = networkOf(system)
    const percent = random.integer(...PERCENT)
    await trial.fault(`${percent} % lost`, async () => {
      await Promise.all(system.members.map((member) => network.lose(member, percent)))
      for (let round = 0; round < ROUNDS; round++) await system.load.answered()
    })
    await trial.mend('healed', () => network.heal())
  },
}
