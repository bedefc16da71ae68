import type { Scenario } from './scenario.ts'

export const allNewAddresses: Scenario = {
  name: 'all-new-addresses',
  summary: 'all members are stopped and start again with new addresses, as after a move to another network',
  needs: 'processes',
  async run(trial) {
    const { system } = trial
    const { members } = system
    await trial.fault('all killed', async () => {
      await Promise.all(members.map((member) => system.kill(member)))
      await trial.step('all addresses changed', () => system.places.move(members))
      await trial.step('all started', async () => {
        await Promise.all(members.map((member) => system.start(member)))
      })
    })
    await trial.mend('waiting for all members', async () => undefined)
  },
}
