import { networkOf } from '../network/network-of.ts'
import type { Scenario } from './scenario.ts'

export const pullCable: Scenario = {
  name: 'pull-cable',
  summary: "the leader's cable is pulled: neither members nor clients reach it, and no connection is told",
  needs: 'network',
  async run(trial) {
    const { system } = trial
    const network = networkOf(system)
    await system.whenStoodBy?.()
    const leader = await system.leader()
    await trial.fault(`${leader} unplugged`, () => network.plug(leader, false))
    await trial.mend(`${leader} plugged in`, () => network.plug(leader, true))
  },
}

export const powerOff: Scenario = {
  name: 'power-off',
  summary: "the leader's machine loses its power: its process is gone, and no connection is told",
  needs: 'network',
  async run(trial) {
    const { system } = trial
    const network = networkOf(system)
    await system.whenStoodBy?.()
    const leader = await system.leader()
    await trial.fault(`${leader} without power`, async () => {
      await network.plug(leader, false)
      await system.kill(leader)
    })
    await trial.mend(`${leader} started`, async () => {
      await network.plug(leader, true)
      await system.start(leader)
    })
  },
}
