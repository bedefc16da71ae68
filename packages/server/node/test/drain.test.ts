// Needs: cluster
import t from 'tap'
import { Drain } from '../src/members/drain.ts'
import { LastResort } from '../src/members/last-resort.ts'
import type { NodeContext } from '../src/parts/context.ts'
import { Metrics } from '../src/parts/metrics.ts'
import { TestCluster, until } from './cluster-kit.ts'
import { VirtualClock } from './virtual-clock.ts'

t.test('two drained members serve when the third is lost, and hand over when it is back (O42)', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const leader = await cluster.leader()
  const drained = [1, 2, 3].filter((id) => id !== leader)
  for (const id of drained) await cluster.admin.request({ op: 'member.drain', id })
  await cluster.crashNode(leader)
  await until('a drained one leads', async () => drained.includes(await cluster.leader()))
  const session = await cluster.session()
  await session.owner('u').lock('L')
  await cluster.startNode(leader)
  await until('the one that came back leads', async () => (await cluster.leader()) === leader)
})

t.test('a member that is drained for a time is undrained by itself', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const leader = await cluster.leader()
  const id = leader === 1 ? 2 : 1
  await cluster.admin.request({ op: 'member.drain', id, forMs: 10_000 })
  const refused = await cluster.admin.request({ op: 'leader.transfer', to: id }).catch((error) => error)
  t.match(refused, { code: 'memberDrained', detail: { id, name: `n${id}`, sinceMs: Number } })
  const row = async () => (await cluster.status(leader)).members.find((member) => member.id === id)!
  // A member may show a status that is a moment old.
  await until('it is shown as drained', async () => (await row()).drained)
  t.match(await row(), { drained: true, drainForMs: 10_000 })
  await until('its time is over', async () => !(await row()).drained)
  t.equal((await cluster.admin.request({ op: 'leader.transfer', to: id })).leader, id)
})

t.test('a leader whose disk is full hands over while it still works, and does not stand again', async (t) => {
  const clock = new VirtualClock()
  const storage = { status: 'open' }
  const reasons: string[] = []
  const admin = { successor: () => 2, handOver: async (reason: string) => void reasons.push(reason) }
  const context = {
    config: { id: 1, timing: { electionMs: 100 } },
    environment: { clock },
    members: { isDrained: () => false, isWitness: () => false },
    metrics: new Metrics({ process: false }),
    replica: () => ({ isServing: true, raft: { transferee: 0 } }),
    storage,
  } as unknown as NodeContext
  const drain = new Drain(context, admin)
  drain.tick()
  t.same(reasons, [])
  t.ok(drain.mayStand())
  storage.status = 'full'
  for (let tick = 0; tick < 1_000; tick++) drain.tick()
  t.same(reasons, ['disk'], 'writes wait during a try, so it is not repeated soon')
  t.notOk(drain.mayStand())
  drain.serving()
  drain.tick()
  t.same(reasons, ['disk', 'disk'], 'the pause ends with its term')
})

t.test('the last resort comes after several elections without a leader, each time anew', async (t) => {
  const clock = new VirtualClock()
  const last = new LastResort(clock, 100)
  const asked: boolean[] = []
  for (const pauseMs of [100, 150, 100, 5_000, 100, 120]) {
    clock.advance(pauseMs)
    asked.push(last.mayStand())
  }
  t.same(asked, [false, false, true, false, false, true])
})
