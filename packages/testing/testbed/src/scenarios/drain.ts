import type { Scenario } from './scenario.ts'

export const drain: Scenario = {
  name: 'drain',
  summary: 'the administrator drains the leader and then undrains it',
  needs: 'processes',
  async run(trial) {
    const { system } = trial
    const leader = await system.leader()
    await trial.fault(`${leader} drained`, () => system.drain(leader))
    await trial.mend(`${leader} back in service`, () => system.undrain(leader))
  },
}
