import type { Scenario } from './scenario.ts'

export const oneSurvivor: Scenario = {
  name: 'one-survivor',
  summary: 'two of three members are lost with their data; the cluster is restored from the last one',
  needs: 'processes',
  async run(trial) {
    const { system, random } = trial
    const survivor = system.members[random.integer(0, system.members.length - 1)]!
    const others = system.members.filter((member) => member !== survivor)
    await trial.fault(`${others.join(' and ')} lost with their directories`, async () => {
      await system.recovery.lose(others)
      await trial.step(`restored from what ${survivor} has`, () => system.recovery.restore(survivor))
    })
    await trial.mend(`${others.join(' and ')} join with empty directories`, () =>
      system.recovery.join(others),
    )
  },
}
