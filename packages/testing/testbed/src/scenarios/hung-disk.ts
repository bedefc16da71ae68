import { disksOf } from '../disks/disks-of.ts'
import { leaderOrFollower } from './in-turns.ts'
import type { Scenario } from './scenario.ts'

/** The number of answers for every client before the disk continues. */
const ROUNDS = 50

export const hungDisk: Scenario = {
  name: 'hung-disk',
  summary: 'the disk of a member hangs for some time; leader and follower in turn',
  needs: 'compiler',
  async run(trial) {
    const { system } = trial
    const disks = disksOf(system)
    const member = await leaderOrFollower(trial)
    await trial.fault(`disk of ${member} hangs`, async () => {
      await disks.hang(member)
      for (let round = 0; round < ROUNDS; round++) await system.load.answered()
    })
    await trial.mend(`disk of ${member} goes on`, () => disks.goOn(member))
  },
}
