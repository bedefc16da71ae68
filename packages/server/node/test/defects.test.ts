import t from 'tap'
import { answers, hi, hub, request } from './hub-kit.ts'

// An answer or event that cannot be written is a bug of the node. It ends one request or connection, is counted,
// and nothing else happens (O40).

const broken = 'half of a lock: \ud83d'

t.test('an answer that cannot be written becomes `internal`, and its connection goes on', async (t) => {
  const { clock, transport, hub: one, services, counts } = await hub()
  const stream = transport.connect()
  stream.onData!(request('hello', { hi }))
  clock.endTurn()
  stream.read()
  const { status } = services
  services.status = () => ({ ...status(), name: broken })
  stream.onData!(request('status', {}, 8))
  stream.onData!(request('health', {}, 9))
  clock.endTurn()
  const found = answers(stream, 'health')
  t.match(found, [
    { kind: 'refused', id: 8, cause: 'internal' },
    { kind: 'ok', id: 9 },
  ])
  t.equal(counts.defects, 1)
  await one.close()
})

t.test('a refusal whose detail cannot be written keeps its cause', async (t) => {
  const { clock, transport, hub: one, services, counts } = await hub()
  const stream = transport.connect()
  stream.onData!(request('hello', { hi }))
  clock.endTurn()
  stream.read()
  services.admin = async () => ({ ok: false, cause: 'keyDamaged', detail: { value: broken } })
  stream.onData!(request('key.install', { file: 'x' }, 8))
  await new Promise((resolve) => setImmediate(resolve))
  clock.endTurn()
  t.match(answers(stream, 'key.install'), [{ kind: 'refused', id: 8, cause: 'keyDamaged', detail: {} }])
  t.equal(counts.defects, 1)
  await one.close()
})

t.test('a request whose work throws becomes `internal`', async (t) => {
  const { clock, transport, hub: one, services, counts } = await hub()
  const [first, second] = [transport.connect(), transport.connect()]
  for (const stream of [first, second]) stream.onData!(request('hello', { hi }))
  clock.endTurn()
  for (const stream of [first, second]) stream.read()
  services.admin = async () => {
    throw new TypeError('nobody thought of it')
  }
  first.onData!(request('member.drain', { id: 1 }, 8))
  await new Promise((resolve) => setImmediate(resolve))
  clock.endTurn()
  t.match(answers(first, 'member.drain'), [{ kind: 'refused', id: 8, cause: 'internal' }])
  services.health = () => {
    throw new TypeError('nor of this')
  }
  first.onData!(request('health', {}, 9))
  t.ok(first.isClosed, 'it ends the connection that asked')
  second.onData!(request('status', {}, 10))
  clock.endTurn()
  t.match(answers(second, 'status'), [{ kind: 'ok', id: 10 }], 'and no other')
  t.equal(counts.defects, 2)
  await one.close()
})

t.test('a change that cannot be written ends the watches that ask for it, and says so', async (t) => {
  const { clock, transport, hub: one, watches, counts } = await hub()
  const [stream, other] = [transport.connect(), transport.connect()]
  for (const [each, prefix] of [
    [stream, ''],
    [other, 'B'],
  ] as const) {
    each.onData!(request('hello', { hi }))
    each.onData!(request('watch.start', { namespace: 'n', prefix, kinds: [] }, 8))
    clock.endTurn()
    each.read()
  }
  const change = { kind: 'lock.granted', namespace: 'n', name: 'A', session: 1, owner: 'u' } as const
  watches.publish({ ...change, revision: 1 })
  watches.publish({ ...change, revision: 2, owner: broken })
  watches.publish({ ...change, revision: 3, name: 'B' })
  clock.endTurn()
  t.match(answers(stream, 'watch.start'), [
    { kind: 'event', event: { event: 'watch', change: { revision: 1 } } },
    { kind: 'event', event: { event: 'watchLost', reason: 'internal', oldest: 3 } },
  ])
  t.match(answers(other, 'watch.start'), [{ kind: 'event', event: { change: { revision: 3 } } }])
  t.equal(counts.defects, 1)
  t.equal(watches.watchCount, 1)
  await one.close()
})

t.test('another event that cannot be written ends its connection', async (t) => {
  const { clock, transport, hub: one, services, counts } = await hub()
  const stream = transport.connect()
  stream.onData!(request('hello', { hi }))
  clock.endTurn()
  services.leader = () => ({ node: 2, address: '', name: 'n2' })
  one.leaderChanged(true)
  t.ok(stream.isClosed)
  t.equal(counts.defects, 1)
  t.equal(one.connectionCount, 0)
  await one.close()
})
