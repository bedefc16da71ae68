import { setTimeout as delay } from 'node:timers/promises'
import { networkOf } from '../network/network-of.ts'
import type { Scenario } from './scenario.ts'

/** Some times are shorter than an election, some are longer. */
const PHASE_MS = [20, 900] as const
const FLAPS = 6

export const flappingLink: Scenario = {
  name: 'flapping-link',
  summary: `the network of a member fails and returns ${FLAPS} times; leader and follower in turn`,
  needs: 'network',
  async run(trial) {
    const { system, random, signal } = trial
    const network = networkOf(system)
    const leader = await system.leader()
    const follower = random.pick(system.members.filter((member) => member !== leader))
    const flapping = trial.number % 2 === 1 ? leader : follower
    const others = system.members.filter((member) => member !== flapping)
    await trial.fault(`link of ${flapping} flaps`, async () => {
      // These pauses are the fault itself. They do not wait for anything.
      for (let flap = 0; flap < FLAPS; flap++) {
        await Promise.all(
          others.flatMap((each) => [network.cut(flapping, each), network.cut(each, flapping)]),
        )
        await delay(random.integer(...PHASE_MS), undefined, { signal })
        await network.heal()
        await delay(random.integer(...PHASE_MS), undefined, { signal })
      }
    })
    await trial.mend('healed', () => network.heal())
  },
}
