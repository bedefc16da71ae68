import { leaderOrFollower } from './in-turns.ts'
import type { Scenario } from './scenario.ts'

export const memberChurn: Scenario = {
  name: 'member-churn',
  summary: 'a member joins, and another one leaves for good; leader and follower in turn',
  needs: 'processes',
  async run(trial) {
    const { system } = trial
    const leaver = await leaderOrFollower(trial)
    await trial.fault('one joins', async () => {
      const joiner = await system.addMember()
      await trial.step(`${joiner} has a vote`, async () => undefined)
      if (leaver === (await system.leader())) {
        await trial.step(`${leaver} drained`, () => system.drain(leaver))
        await system.nextLeader(leaver)
      }
      await trial.step(`${leaver} removed`, () => system.removeMember(leaver))
    })
    await trial.mend('waiting for all members', async () => undefined)
  },
}
