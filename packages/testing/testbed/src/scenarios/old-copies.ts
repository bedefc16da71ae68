import type { Scenario } from './scenario.ts'

export const oldCopies: Scenario = {
  name: 'old-copies',
  summary: 'two members are copied; the copies start at other addresses while all members run',
  needs: 'processes',
  async run(trial) {
    const { system } = trial
    const leader = await system.leader()
    const followers = system.members.filter((member) => member !== leader)
    await trial.fault(`${followers.join(' and ')} copied`, async () => {
      for (const member of followers) {
        await system.stop(member)
        await system.places.copy(member)
        await system.start(member)
        await system.whenHealthy()
      }
      await trial.step('copies started, until each has ended', () => system.places.copiesRefused())
    })
    await trial.mend('waiting for all members', async () => undefined)
  },
}
