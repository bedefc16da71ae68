// Needs: cluster
import { createServer } from 'node:net'
import { freePorts } from '@tranca/tool/free-ports'
import t, { type Test } from 'tap'
import { Cable } from './cable.ts'
import { TestCluster, until } from './cluster-kit.ts'

t.setTimeout(800_000)

const hosts = ['127.0.0.1', '127.0.0.2'] as const
const timing = { heartbeatMs: 50, electionMs: 3_000 }

/** Which paths to the others work, as a node sees it: one list for each member. */
async function pathsFrom(cluster: TestCluster, id: number): Promise<boolean[][]> {
  const { members } = await cluster.status(id)
  return members
    .filter((member) => member.id !== id)
    .map((member) => member.paths?.map(({ works }) => works) ?? [])
}

/** All nodes see that the first and the second path to each other member are so. */
async function untilPaths(cluster: TestCluster, what: string, expected: readonly boolean[]): Promise<void> {
  await until(what, async () => {
    const seen = await Promise.all([...cluster.nodes.keys()].map((id) => pathsFrom(cluster, id)))
    return seen.flat().every((paths) => JSON.stringify(paths) === JSON.stringify(expected))
  })
}

/** Three members, each reached by two cables. */
async function wired(t: Test) {
  const cluster = await TestCluster.prepare(t, 3, t.testdir())
  const ports = await freePorts(6)
  const cables: Cable[][] = [[], []]
  const members: { id: number; name: string; client: string; peer: string[]; real: number }[] = []
  for (const [at, { id, name, client }] of cluster.members.entries()) {
    const [real, shown] = [ports[2 * at]!, ports[2 * at + 1]!]
    for (const [path, host] of hosts.entries()) {
      cables[path]!.push(await Cable.lay(t, `${host}:${shown}`, `127.0.0.1:${real}`))
    }
    members.push({ id, name, client, peer: hosts.map((host) => `${host}:${shown}`), real })
  }
  const start = (id: number) => {
    const listen = { peer: `127.0.0.1:${members.find((one) => one.id === id)!.real}` }
    return cluster.startNode(id, { members: members.map(({ real, ...member }) => member), listen, timing })
  }
  await Promise.all(members.map(({ id }) => start(id)))
  await cluster.whenServing()
  return { cluster, cables, start }
}

t.test(
  'a node listens at each of its addresses, and one that is missing does not keep it from its work',
  async (t) => {
    const cluster = await TestCluster.prepare(t, 2, t.testdir())
    const [port] = await freePorts(1)
    const blocker = createServer()
    await new Promise<void>((resolve) => blocker.listen(port, '127.0.0.2', resolve))
    t.teardown(() => blocker.close())
    const [first, second] = cluster.members
    const members = [{ ...first!, peer: [first!.peer, `127.0.0.2:${port}`] }, second!]
    await Promise.all([1, 2].map((id) => cluster.startNode(id, { members })))
    await cluster.whenServing()
    t.match((await cluster.health(1)).warnings, [
      `one of its paths: 127.0.0.2:${port}: in use by another process`,
    ])
    t.match(await pathsFrom(cluster, 2), [[true, false]])
    blocker.close()
    await until('the second path', async () => (await pathsFrom(cluster, 2))[0]![1] === true)
    t.same((await cluster.health(1)).warnings, [])
  },
)

t.test('a cable of two may be pulled, and nobody notices but the administrator', async (t) => {
  const { cluster, cables, start } = await wired(t)
  await untilPaths(cluster, 'both paths', [true, true])
  const leader = await cluster.leader()
  const { term } = await cluster.status(leader)
  const session = await cluster.session()
  const owner = session.owner('u')

  for (const pulled of [0, 1]) {
    for (const cable of cables[pulled]!) cable.pull()
    let slowestMs = 0
    const end = Date.now() + 2 * timing.electionMs
    for (let round = 0; Date.now() < end; round++) {
      const fromMs = Date.now()
      const lock = await owner.lock(`order-${pulled}-${round}`)
      await lock.release()
      slowestMs = Math.max(slowestMs, Date.now() - fromMs)
    }
    t.comment(`path ${pulled} pulled: the slowest operation took ${slowestMs} ms`)
    await untilPaths(cluster, 'one path', [pulled !== 0, pulled !== 1])
    const { warnings, ok } = await cluster.health(leader)
    t.ok(ok)
    t.match(warnings.join('\n'), new RegExp(`a path to 'n\\d' does not work: ${hosts[pulled]}`))
    t.match(await cluster.status(leader), { role: 'leader', term }, 'no election')
    const other = leader === 1 ? 2 : 1
    await cluster.stopNode(other)
    await start(other)
    await untilPaths(cluster, 'a member that starts with one path', [pulled !== 0, pulled !== 1])
    for (const cable of cables[pulled]!) cable.plug()
    await untilPaths(cluster, 'both paths again', [true, true])
  }

  for (const cable of cables.flat()) cable.pull()
  await until('nobody leads', async () => {
    const roles = await Promise.all([1, 2, 3].map(async (id) => (await cluster.status(id)).role))
    return !roles.includes('leader')
  })
  for (const cable of cables.flat()) cable.plug()
  await cluster.whenServing()
})
