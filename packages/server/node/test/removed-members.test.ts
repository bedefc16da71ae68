// Needs: cluster
import { pino } from 'pino'
import t from 'tap'
import { TestCluster } from './cluster-kit.ts'

t.test('a member that is removed stops in order, and again when it is started later', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  await cluster.whenEqual()
  const third = cluster.nodes.get(3)!
  await cluster.admin.request({ op: 'member.remove', id: 3 })
  t.equal(await third.whenStopped, undefined)
  const again = await cluster.startNode(3)
  t.equal(await again.whenStopped, undefined)
  cluster.nodes.delete(3)

  const leader = await cluster.leader()
  const leading = cluster.nodes.get(leader)!
  await cluster.admin.request({ op: 'member.remove', id: leader })
  t.equal(await leading.whenStopped, undefined, 'a leader as well')
  cluster.nodes.delete(leader)
  await cluster.whenServing()
})

t.test('of two members, the leader removes itself, and the message that says so is lost', async (t) => {
  const cluster = await TestCluster.prepare(t, 2, t.testdir())
  const start = (id: number) => {
    const write = (line: string) => {
      if (line.includes('stays until the others know')) cluster.loseConnections(id)
    }
    return cluster.startNode(id, {}, pino({ level: 'info' }, { write }))
  }
  await Promise.all([1, 2].map(start))
  const leader = await cluster.leader()
  const other = 3 - leader
  const leaving = cluster.nodes.get(leader)!
  // So it cannot hand over first.
  await cluster.admin.request({ op: 'member.drain', id: other, forMs: 0 })
  // The answer is lost as well.
  await cluster.admin.request({ op: 'member.remove', id: leader }).catch(() => {})
  t.equal(await leaving.whenStopped, undefined, 'it has waited until the other knew')
  cluster.nodes.delete(leader)
  t.equal(await cluster.leader(), other)
})

t.test('a member that was removed while it was away is told so', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  await cluster.whenEqual()
  await cluster.stopNode(3)
  await cluster.admin.request({ op: 'member.remove', id: 3 })
  const words: string[] = []
  const third = await cluster.startNode(
    3,
    {},
    pino({ level: 'warn' }, { write: (line) => void words.push(line) }),
  )
  t.equal(await third.whenStopped, undefined)
  t.ok(
    words.some((line) => /member 3 was removed from the cluster at 20\d\d-.*: it stops/.test(line)),
    words.join('\n'),
  )
  cluster.nodes.delete(3)
})
