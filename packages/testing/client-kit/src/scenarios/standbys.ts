import type { KitCluster } from '../cluster/kit-cluster.ts'
import { after, type Scenario, type Stage, Unexpected, Unsupported, until } from '../stage.ts'

// Connections that stand by at the other members, and what a client does with their news.

/** A client has closed the connections of its search, or kept them, by then. */
const settleMs = 100

export const standbys: readonly Scenario[] = [
  {
    name: 'higher-term',
    expects:
      'a member that announces a higher term takes the session from a silent leader; a stale announcement changes nothing',
    async run(stage) {
      const { cluster, next } = stage
      await openStoodBy(stage, [1, 2])
      cluster.claimStale(1, 1)
      cluster.claimStale(2, 1)
      await after(settleMs)
      await next()
      if (resumes(cluster) > 0) throw new Unexpected('the leader was left for one of an earlier term')
      const stoodBy = [...cluster.nodes[2]!.lines].map(({ number }) => number)
      silence(cluster, 0)
      cluster.lead(2)
      await whenResumedAt(cluster, 2)
      const { line } = cluster.arrived.find(({ op }) => op === 'session.resume')!
      if (!stoodBy.includes(line)) throw new Unexpected('the connection that stood by was not used')
      await next()
      return 'the idle session moved over the connection that stood by'
    },
  },
  {
    name: 'higher-term-elsewhere',
    expects: 'the word of a follower is enough to leave a silent leader for one of a higher term',
    async run(stage) {
      const { cluster, next } = stage
      cluster.name(cluster.addresses.slice(0, 2))
      await openStoodBy(stage, [1])
      silence(cluster, 0)
      cluster.lead(2)
      await whenResumedAt(cluster, 2)
      await next()
      return 'the idle session moved to a member that it had not known'
    },
  },
]

/** The client gets only the leader's address. Its TTL is so long that it asks nothing by itself, so it notices no silence. */
async function openStoodBy({ cluster, done, open, next }: Stage, others: readonly number[]): Promise<void> {
  if ((await done('features')).standby !== true)
    throw new Unsupported('the client keeps no standby connections')
  cluster.lead(0)
  await open({ addresses: [cluster.addresses[0]!], ttlMs: 600_000 })
  await next()
  const isGreeted = (node: number) => [...cluster.nodes[node]!.lines].some((line) => line.hasGreeted)
  await until('no connection stands by at another member', async () => others.every(isGreeted))
  await after(settleMs)
}

function silence(cluster: KitCluster, node: number): void {
  cluster.nodes[node]!.hangs = true
}

function resumes({ arrived }: KitCluster): number {
  return arrived.filter(({ op }) => op === 'session.resume').length
}

function whenResumedAt({ arrived }: KitCluster, leader: number): Promise<void> {
  const isThere = async () => arrived.some(({ node, op }) => node === leader && op === 'session.resume')
  return until('the session stayed with the silent leader', isThere)
}
