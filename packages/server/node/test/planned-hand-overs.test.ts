// Needs: cluster
import t from 'tap'
import { TestCluster, until } from './cluster-kit.ts'

const HOUR_MS = 3_600_000

t.test('a planned hand-over happens once, at its time, though its leader was restarted', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const { admin } = cluster
  const first = await cluster.leader()
  const [next = 0, third = 0] = [1, 2, 3].filter((id) => id !== first)
  const wallMs = () => Date.now() + cluster.wallOffsetMs
  const planned = async () =>
    (await admin.request({ op: 'member.list' })).members.filter((one) => one.leadAtMs)

  for (const atMs of [wallMs() - HOUR_MS, wallMs() + 40 * 24 * HOUR_MS]) {
    const refused = await admin.request({ op: 'leader.plan', id: next, atMs }).catch((error) => error)
    t.match(refused, { code: 'invalid', detail: { field: 'atMs' } })
  }
  await t.rejects(admin.request({ op: 'leader.plan', id: 9, atMs: 0 }), { code: 'unknownMember' })
  await admin.request({ op: 'leader.plan', id: third, atMs: wallMs() + HOUR_MS })
  await admin.request({ op: 'leader.plan', id: third, atMs: 0 })
  t.strictSame(await planned(), [], 'taken back')

  await admin.request({ op: 'leader.plan', id: next, atMs: wallMs() + HOUR_MS })
  await cluster.crashNode(first)
  await cluster.startNode(first)
  await until('somebody else leads', async () => {
    await admin.request({ op: 'leader.transfer', to: third }).catch(() => undefined)
    return (await cluster.leader()) === third
  })
  t.match(await planned(), [{ id: next }], 'the cluster keeps it')
  cluster.wallOffsetMs += HOUR_MS + 1_000
  await until('it leads as planned', async () => (await cluster.leader()) === next)
  t.strictSame(await planned(), [])

  await admin.request({ op: 'leader.plan', id: first, atMs: wallMs() + HOUR_MS })
  cluster.wallOffsetMs += 3 * HOUR_MS
  await until('it is forgotten', async () => (await planned()).length === 0)
  const lines = async () =>
    (await admin.request({ op: 'history.list' })).lines.map(({ kind, reason }) => kind + reason)
  await until('the history says why', async () => (await lines()).includes('leader.notHandedOverlate'))
  t.equal(await cluster.leader(), next, 'nobody hands over in a busy hour')
})
