import { Random } from '@tranca/tool'
import { Panel } from '../../src/check/panel.ts'
import { addressOf, Cluster } from '../../src/cluster/cluster.ts'
import { unitsInForce } from '../../src/workload/vendor.ts'
import { reach } from '../../src/world/reach.ts'
import { World } from '../../src/world/world.ts'
import { fairWeather } from './weather.ts'

/** A new cluster without clients, in which all members vote. Its seed decides how slow the network is. */
export async function calmCluster(seed: number, options: { size?: number; featureLevel?: number } = {}) {
  const { size = 3, featureLevel } = options
  const random = new Random(seed)
  const latencyMs = random.pick([
    [0.05, 0.3],
    [0.1, 2],
    [1, 20],
  ] as const)
  const weather = { ...fairWeather(latencyMs), spikeMs: 200, spikeChance: random.pick([0, 0.05]) }
  const world = new World(random.fork(), weather, process.env.TRANCA_LOG ? console.log : undefined)
  const panel = new Panel({
    complain: (checker, reason) => world.complain(checker, reason),
    note: () => {},
    contract: unitsInForce,
  })
  const settings = {
    founders: Array.from({ length: size }, (_, at) => addressOf(at + 1)),
    timing: { heartbeatMs: 50, electionMs: 500 },
    checkpoint: { entries: 60, size: 1 << 20, keepSize: 30_000 },
    segmentSize: 32 * 1024,
    ...(featureLevel !== undefined && { featureLevel }),
  }
  const cluster = new Cluster(world, panel, settings, { latencyMs: [0.05, 3] })
  cluster.keepUp()
  if (!(await reach(world, () => cluster.isWhole)))
    throw new Error(`seed ${seed}: the cluster does not begin`)
  return { world, cluster, random }
}
