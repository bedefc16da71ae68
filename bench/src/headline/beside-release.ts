import { buildRelease, releases } from '@tranca/testbed/earlier-build'
import { median } from '@tranca/testbed/median'
import { killLeader } from '@tranca/testbed/scenarios/kill-leader'
import { pullCable } from '@tranca/testbed/scenarios/lose-machine'
import { pauseLeader } from '@tranca/testbed/scenarios/pause-leader'
import type { TrialResult } from '@tranca/testbed/trial'
import type { Figure, Part } from './figure.ts'
import { etcdSilence, silences, strike } from './silences.ts'

const rows = [
  { title: 'SIGKILL', scenario: killLeader, drill: { trials: 5 } },
  { title: 'a pulled cable', scenario: pullCable, drill: { trials: 3 } },
  { title: 'a frozen process', scenario: pauseLeader, drill: { trials: 2 } },
  { title: 'SIGKILL, 1,000 sessions', scenario: killLeader, drill: { trials: 3, clients: 1_000 } },
] as const

export const besideRelease: Part = {
  title: 'Time without an answer after the loss of the leader, beside the last release',
  async measure(options) {
    const build = await buildRelease(releases.last)
    const figures: Figure[] = []
    for (const { title, scenario, drill } of rows) {
      const now = await strike(options, scenario, 'this build', drill)
      const before = await strike(options, scenario, releases.last, { ...drill, build })
      const figure = (title: string, valuesOf: (trials: readonly TrialResult[]) => number[]): Figure => ({
        title,
        unit: 'ms',
        value: median(valuesOf(now)),
        beside: { name: releases.last, value: median(valuesOf(before)) },
      })
      figures.push(figure(title, silences))
      if (!('clients' in drill)) continue
      figures.push(
        { ...figure(title, silences), beside: await etcdSilence(options, ['kill-leader']) },
        figure('their slowest request', (trials) => trials.map((trial) => trial.slowestTaskMs!)),
      )
    }
    return figures
  },
}
