import { featureLevel } from '@tranca/protocol'
import type { Random } from '@tranca/tool'
import { Panel } from '../check/panel.ts'
import { unitsInForce } from '../workload/vendor.ts'
import { World } from '../world/world.ts'
import { Cluster } from './cluster.ts'
import type { Member } from './member.ts'

/** The files of a disk, by their paths. */
export type Files = ReadonlyMap<string, Buffer>

const pace = { latencyMs: [0.05, 0.3] } as const

export function filesOf({ disk }: Member): Files {
  return new Map([...disk.disk.files()].map(([path, bytes]) => [path, Buffer.from(bytes)]))
}

/** The same members on other machines in a new world, without clients, each with these files. None is started yet. */
export function rebuild(
  from: { world: World; cluster: Cluster },
  files: ReadonlyMap<number, Files>,
  random: Random,
): { world: World; cluster: Cluster } {
  const weather = { ...from.world.network.weather, refuseChance: 0 }
  const { trace } = from.world
  const world = new World(random.fork(), weather, trace.isOn ? (line) => trace.say('then', line) : undefined)
  // The checkers have not seen the first life of these logs: what they would say of the second is of no use.
  const panel = new Panel({ complain: () => {}, note: () => {}, contract: unitsInForce })
  // The version that ran last: the one before may know less than the copies hold.
  const settings = { ...from.cluster.settings, founders: from.cluster.addresses, featureLevel }
  const cluster = new Cluster(world, panel, settings, pace, { dongles: from.cluster.dongles })
  for (const member of cluster.members) {
    for (const [path, bytes] of files.get(member.id)!) member.disk.disk.plant(path, bytes)
  }
  return { world, cluster }
}
