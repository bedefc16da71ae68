import { DrillError } from '../errors.ts'
import type { Scenario } from './scenario.ts'

export const powerCut: Scenario = {
  name: 'power-cut',
  summary:
    'all members lose their power; their disks keep only what the kernel has flushed, and parts of the rest',
  needs: 'power',
  async run(trial) {
    const { system, random } = trial
    const { members, power } = system
    if (power === undefined) throw new DrillError('CANNOT', 'the members have the disk of this machine')
    await trial.fault('power cut', async () => {
      await Promise.all(members.map((member) => system.kill(member)))
      await trial.step('disks after this cut, and after earlier ones, verified', () => power.cut(random))
      await trial.step('all started', async () => {
        await Promise.all(members.map((member) => system.start(member)))
      })
    })
    await trial.mend('waiting for all members', async () => undefined)
  },
}
