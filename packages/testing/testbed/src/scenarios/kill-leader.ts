import type { PlainScenario } from './scenario.ts'

export const killLeader: PlainScenario = {
  name: 'kill-leader',
  summary: 'the leader is killed (SIGKILL), and starts again when another one serves',
  needs: 'processes',
  async run(trial) {
    const { system } = trial
    await system.whenStoodBy?.()
    const leader = await system.leader()
    await trial.fault(`${leader} killed`, () => system.kill(leader))
    await trial.mend(`${leader} started`, () => system.start(leader))
  },
}
