import { clocksOf } from '../clocks/clocks-of.ts'
import { leaderOrFollower } from './in-turns.ts'
import type { Scenario } from './scenario.ts'

const HOUR_S = 3_600

export const clockJump: Scenario = {
  name: 'clock-jump',
  summary:
    'the clock of a member jumps by an hour, ahead or back, and later returns; leader and follower in turn',
  needs: 'clocks',
  movesClocks: true,
  async run(trial) {
    const clocks = clocksOf(trial.system)
    const member = await leaderOrFollower(trial)
    const seconds = trial.random.chance(0.5) ? HOUR_S : -HOUR_S
    await trial.fault(`${member}: ${seconds > 0 ? 'an hour ahead' : 'an hour back'}`, async () => {
      clocks.set(member, seconds)
      await clocks.arrived(member, seconds)
    })
    await trial.mend(`${member}: right again`, async () => {
      clocks.set(member, 0)
      await clocks.arrived(member, 0)
    })
  },
}
