import { clocksOf } from '../clocks/clocks-of.ts'
import { leaderOrFollower } from './in-turns.ts'
import type { Scenario } from './scenario.ts'

const FAST = 20
const SLOW = 0.1

export const clockRate: Scenario = {
  name: 'clock-rate',
  summary: `the clock of a member runs ${FAST} times too fast, or hardly at all; leader and follower in turn`,
  needs: 'clocks',
  movesClocks: true,
  async run(trial) {
    const clocks = clocksOf(trial.system)
    const member = await leaderOrFollower(trial)
    const rate = trial.random.chance(0.5) ? FAST : SLOW
    await trial.fault(`${member}: its clock runs at ${rate} times the speed`, async () => {
      clocks.run(member, rate)
      await clocks.strayed(member)
    })
    await trial.mend(`${member}: right again`, async () => {
      clocks.set(member, 0)
      await clocks.arrived(member, 0)
    })
  },
}
