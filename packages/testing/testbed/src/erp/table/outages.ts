import type { Random } from '@tranca/tool'
import { kills, type Lane } from './lane.ts'
import { limits } from './limits.ts'
import type { Site } from './site.ts'

export interface OutageParts {
  readonly site: Site
  readonly lanes: readonly Lane[]
  /** The two clients that have emergency mode, or none. */
  readonly emergencyLanes: readonly Lane[]
  readonly random: Random
}

/** Something that happens to the installation while the workers are killed. It ends when the fault is repaired. */
export interface Outage {
  readonly name: string
  readonly isEmergency: boolean
  /** `round` counts from 0. */
  run(parts: OutageParts, round: number): Promise<void>
}

const inEmergency = { count: limits.emergencyInvoices, isEmergency: true }

export const outages: readonly Outage[] = [
  {
    name: 'the leader is killed',
    isEmergency: false,
    async run({ site, lanes }) {
      const { name } = await site.cluster.killLeader()
      await site.whenPosted(clientsOf(lanes))
      await site.cluster.members.restart(name)
    },
  },
  {
    name: 'PostgreSQL restarts',
    isEmergency: false,
    async run({ site: { postgres } }, round) {
      await (round % 2 === 0 ? postgres.crash() : postgres.stop())
      await postgres.start()
    },
  },
  {
    name: 'one worker is cut off from a healthy cluster',
    isEmergency: true,
    async run({ site, lanes, emergencyLanes, random }, round) {
      const [alone, other] = random.sample(emergencyLanes, 2) as [Lane, Lane]
      const { pid } = await alone.worker
      site.cluster.proxies.cut(pid)
      await site.whenPosted([alone.client], { isEmergency: true })
      await Promise.all([
        site.whenPosted([alone.client], inEmergency),
        site.whenPosted(clientsOf([...lanes, other])),
      ])
      if (round % 2 === 1) await alone.inflict(random.pick(kills), 0)
      site.cluster.proxies.heal(pid)
    },
  },
  {
    name: 'the whole cluster is down',
    isEmergency: true,
    async run({ site, emergencyLanes, random }) {
      const { members } = site.cluster
      await Promise.all(members.members.map(({ name }) => members.kill(name)))
      await site.whenPosted(clientsOf(emergencyLanes), inEmergency)
      await random.pick(emergencyLanes).inflict(random.pick(kills), 0)
      for (const { name } of members.members) await members.restart(name)
    },
  },
]

export function clientsOf(lanes: readonly Lane[]): string[] {
  return lanes.map(({ client }) => client)
}
