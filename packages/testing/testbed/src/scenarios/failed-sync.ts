import { disksOf } from '../disks/disks-of.ts'
import { leaderOrFollower } from './in-turns.ts'
import type { Scenario } from './scenario.ts'

/** A second of work needs some hundred syncs, with a checkpoint among them. */
const SYNCS_MAX = 400

export const failedSync: Scenario = {
  name: 'failed-sync',
  summary: 'a sync fails: the member must not repeat it and must stop; leader and follower in turn',
  needs: 'compiler',
  async run(trial) {
    const { system, random } = trial
    const disks = disksOf(system)
    const member = await leaderOrFollower(trial)
    const count = random.integer(1, SYNCS_MAX)
    await trial.fault(`sync ${count} of ${member} fails`, () => disks.failSync(member, count))
    await trial.mend(`${member} started`, () => system.start(member))
  },
}
