// Needs: cluster
import t from 'tap'
import { gapless, TestCluster } from './cluster-kit.ts'
import { hi } from './hub-kit.ts'
import { RawClient } from './raw-client.ts'

const key = Buffer.alloc(16, 7)
const open = { key, namespace: 'production', client: 'stranger', installation: 'production', ttlMs: 30_000 }
const lock = (name: string, more: object = {}) => ({ owner: 'u', locks: [{ name }], ...more })

t.test('one id for two requests: the second is refused, and every process lives (O43)', async (t) => {
  const cluster = await TestCluster.start(t, 3)
  const dial = async () => {
    const leader = cluster.members.find(({ id }) => id === leading)!
    const client = await RawClient.dial(leader.client)
    await client.ask('hello', { hi })
    return client
  }
  let leading = await cluster.leader()
  const first = await dial()
  t.match(await first.ask('session.open', open, 1), { kind: 'ok' })
  t.match(await first.ask('session.open', { ...open, ttlMs: 9_000 }, 1), {
    kind: 'refused',
    cause: 'idReused',
  })
  const granted = await first.ask('lock.acquire', lock('A'), 2)
  t.match(granted, { kind: 'ok', value: { token: Number } })
  const reused = { kind: 'refused', id: 2, cause: 'idReused', detail: { id: 2 } }
  t.match(await first.ask('sequence.define', { name: 'NF', spec: gapless }, 2), reused, 'another operation')
  t.match(await first.ask('lock.acquire', lock('B'), 2), reused, 'the same operation, another lock')
  t.same(await first.ask('lock.acquire', lock('A'), 2), granted, 'sent again')

  const waiter = await dial()
  const session = await waiter.ask('session.open', { ...open, key: Buffer.alloc(16, 8) }, 1)
  t.match(session, { kind: 'ok' })
  const waits = waiter.ask('lock.acquire', lock('A', { waitMs: -1 }), 2)
  const other = await waiter.ask('code.reserve', { owner: 'u', code: 'k' }, 3)
  t.match(other, { kind: 'ok' }, 'the wait has begun')

  await cluster.stopNode(leading)
  await Promise.all([first.closed, waiter.closed])
  leading = await cluster.leader()
  const second = await dial()
  const resume = { session: 1, key, outstanding: [2] }
  t.match(await second.ask('session.resume', resume, 1), { kind: 'ok', value: { generation: 2 } })
  t.match(await second.ask('sequence.define', { name: 'NF', spec: gapless }, 2), reused, 'at the next leader')
  t.same(await second.ask('lock.acquire', lock('A'), 2), granted)
  const again = await dial()
  const { value } = session as { value: { session: number } }
  const comeBack = { session: value.session, key: Buffer.alloc(16, 8), outstanding: [2] }
  t.match(await again.ask('session.resume', comeBack, 1), { kind: 'ok' })
  t.match(await again.ask('code.reserve', { owner: 'u', code: 'x' }, 2), reused, 'while it waits')
  const stillWaits = again.ask('lock.acquire', lock('A', { waitMs: -1 }), 2)
  t.match(await second.ask('lock.release', { owner: 'u', names: ['A'] }, 4), { kind: 'ok' })
  t.match(await stillWaits, { kind: 'ok', value: { token: Number } })
  waits.catch(() => undefined)
  const { status } = await cluster.admin.ask(
    cluster.members.find(({ id }) => id === leading)!.client,
    'status',
  )
  t.match(status, { role: 'leader' })
  for (const client of [second, again]) client.close()
})
