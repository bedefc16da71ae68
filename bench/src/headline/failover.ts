import { killLeader } from '@tranca/testbed/scenarios/kill-leader'
import { runAdversity } from '../adversity/run.ts'
import { type Figure, medianWithSpread, type Part } from './figure.ts'
import { etcdSilence, otherClients, silences, strike } from './silences.ts'

const TRIALS = { shipped: 10, crowd: 2 } as const
const CROWD = 1_000
const PHASE_SECONDS = 20

export const failover: Part = {
  title: 'Time without an answer after SIGKILL of the leader',
  async measure(options) {
    const shipped = silences(await strike(options, killLeader, 'TypeScript', { trials: TRIALS.shipped }))
    const crowd = await strike(options, killLeader, 'crowd', { trials: TRIALS.crowd, clients: CROWD })
    const others = await otherClients(options, killLeader)
    const beside = await etcdSilence(options, ['kill-leader'])
    const figure = (title: string, values: readonly number[]): Figure => ({
      title,
      unit: 'ms',
      ...medianWithSpread(values),
      beside,
    })
    return [
      figure(`median of ${shipped.length} trials`, shipped),
      figure('1,000 sessions', silences(crowd)),
      figure(
        'their slowest request',
        crowd.map((trial) => trial.slowestTaskMs!),
      ),
      ...others.map(([name, values]) => figure(name, values)),
    ]
  },
}

export const rollingRestart: Part = {
  title: 'A rolling restart under load',
  async measure(options) {
    const { phases, ok } = await runAdversity({
      ...options,
      command: '',
      seconds: PHASE_SECONDS,
      only: ['rolling-restart'],
    })
    if (!ok) throw new Error('the clients got a wrong answer in the rolling restart')
    const [calm, restart] = phases.map(({ latency }) => latency.p99Ms)
    return [
      {
        title: `p99 in ${PHASE_SECONDS} s`,
        unit: 'ms',
        value: restart!,
        beside: { name: 'calm', value: calm! },
      },
    ]
  },
}
