import type { Scenario } from './scenario.ts'

export const restoreFromBackup: Scenario = {
  name: 'restore-from-backup',
  summary: 'all members are lost with their data; the cluster is restored from a backup, as the manual says',
  needs: 'processes',
  async run(trial) {
    const { system } = trial
    const [first, ...others] = system.members as readonly [string, ...string[]]
    const backup = await system.recovery.backup()
    // The backup does not contain later work.
    await system.load.answered()
    await trial.fault('all members and directories lost', async () => {
      await system.recovery.lose(system.members)
      await trial.step('restored from the backup', () => system.recovery.restore(first, backup))
    })
    await trial.mend(`${others.join(' and ')} join with empty directories`, () =>
      system.recovery.join(others),
    )
  },
}
