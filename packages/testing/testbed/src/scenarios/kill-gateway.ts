import type { Scenario } from './scenario.ts'

export const killGateway: Scenario = {
  name: 'kill-gateway',
  summary: 'clients speak HTTP; one of two gateways is killed (SIGKILL) and starts again',
  needs: 'processes',
  overHttp: true,
  async run(trial) {
    const gateways = trial.system.gateways!
    const gateway = trial.random.pick(gateways.names)
    await trial.fault(`${gateway} killed`, () => gateways.kill(gateway))
    await trial.mend(`${gateway} started`, () => gateways.start(gateway))
  },
}
