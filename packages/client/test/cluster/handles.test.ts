// Needs: cluster
import { join } from 'node:path'
import { Connector, connect, isTrancaError, openAdmin } from '@tranca/client'
import { startDevCluster } from '@tranca/dev-cluster'
import { until } from '@tranca/tool/until'
import t from 'tap'

// Leases, and handles that overlap or have many names, on real members.

t.setTimeout(300_000)

const HOUR_MS = 3_600_000
const cluster = await startDevCluster({ directory: join(t.testdir(), 'cluster'), members: 3, ports: 'free' })
await cluster.whenReady()
const namespace = 'test'
const options = { addresses: cluster.addresses, namespace }
const admin = openAdmin(cluster.addresses, { deadlineMs: 60_000 })
const tranca = new Connector(options)
const [ana, eva] = [tranca.owner('ana'), tranca.owner('eva')]
t.teardown(async () => {
  await Promise.all([tranca.close(), admin.close()])
  await cluster.close()
})

const codeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'ok',
    (error: unknown) => (isTrancaError(error) ? error.code : String(error)),
  )
const stateOf = (name: string) => admin.request({ op: 'lock.get', namespace, name })
const isQueued = (name: string) => async () => (await stateOf(name)).queue.length === 1

await t.test('a lease outlives its session, and its key renews and releases it elsewhere', async (t) => {
  const first = await connect(options)
  const taken = first.lockLease(['b', 'a', 'b'])
  await taken.acquire(8 * HOUR_MS)
  await first.close()
  const stranger = tranca.lockLease(['a', 'b'])
  t.equal(await stranger.tryAcquire(HOUR_MS), false)
  t.equal(await codeOf(stranger.renew(HOUR_MS)), 'notHolder')
  t.equal(await stranger.release(), false)
  t.equal(await codeOf(ana.lock('a', { waitMs: 0 })), 'held')
  const same = tranca.lockLease(['a', 'b'], { key: taken.key })
  await same.renew(HOUR_MS)
  t.equal(same.token, taken.token)
  t.equal(await same.tryAcquire(HOUR_MS), true, 'the same key is the same holder')
  t.strictSame([await same.release(), await same.release()], [true, false])
  await stranger.acquire(HOUR_MS)
  t.ok(stranger.token > taken.token)
})

await t.test('a lease ends at its time, and a wait keeps its place and gets the whole time', async (t) => {
  const [long, short] = [tranca.lockLease('c'), tranca.lockLease('d')]
  await short.acquire(HOUR_MS)
  const sinceMs = performance.now()
  await Promise.all([long.acquire(4_000), short.renew(1)])
  const next = tranca.lockLease('c')
  const waiting = next.acquire(HOUR_MS, { waitMs: 60_000 })
  await until('the lease waits', isQueued('c'))
  const behind = ana.lock('c')
  await Promise.all([waiting, eva.withLock('d', () => undefined)])
  t.ok(performance.now() - sinceMs >= 4_000)
  t.equal(await codeOf(long.renew(HOUR_MS)), 'notHolder')
  t.equal(await next.release(), true)
  await (await behind).release()
})

await t.test('a release frees the rest of a lease that has lost a name', async (t) => {
  const lease = tranca.lockLease(['lost', 'rest'])
  await lease.acquire(HOUR_MS)
  await using operator = await connect(options)
  await operator.request({ op: 'holding.forceRelease', kind: 'lock', name: 'lost', reason: 'test' })
  t.equal(await lease.release(), false)
  t.equal(await codeOf(ana.withLock('rest', () => undefined, { waitMs: 0 })), 'ok')
})

await t.test('a release cancels the wait of the same key', async (t) => {
  const lock = await ana.lock('awaited')
  const lease = tranca.lockLease('awaited')
  const waiting = codeOf(lease.acquire(HOUR_MS, { waitMs: 60_000 }))
  await until('the lease waits', isQueued('awaited'))
  t.equal(await lease.release(), false)
  t.equal(await waiting, 'canceled')
  await lock.release()
})

await t.test('a renewal for no time counts as the shortest', async (t) => {
  const lease = tranca.lockLease('over')
  await lease.acquire(HOUR_MS)
  await lease.renew(-5_000)
  t.equal(await codeOf(ana.withLock('over', () => undefined, { waitMs: 60_000 })), 'ok')
  t.equal(await codeOf(lease.renew(0)), 'notHolder')
  t.equal(await codeOf(lease.renew(Number.NaN)), 'invalid')
})

await t.test('a set of names is locked, and the options of a lease must be an object', async (t) => {
  const lock = await ana.lock(new Set(['s1', 's2']) as never)
  t.equal(await eva.tryLock('s2'), undefined)
  await lock.release()
  const wrong = (value: string) => ({ code: 'invalid', detail: { field: 'options', value } })
  t.throws(() => tranca.lockLease('s1', 'key' as never), wrong('a text'))
  await t.rejects(tranca.lockLease('s1').tryAcquire(2_000, 5_000 as never), wrong('5000'))
  await t.rejects(tranca.lockLease('s1').release(AbortSignal.abort() as never), wrong('an AbortSignal'))
})

await t.test('a wait that is given up, and a wrong time, leave nothing', async (t) => {
  const lock = await ana.lock('e')
  const stop = new AbortController()
  const waiting = tranca.lockLease('e').acquire(HOUR_MS, { waitMs: -1, signal: stop.signal })
  await until('the lease waits', isQueued('e'))
  stop.abort()
  await t.rejects(waiting, { code: 'aborted', message: /^lock\.acquire was aborted/ })
  await lock.release()
  for (const ms of [0, 25 * HOUR_MS, Number.NaN]) {
    await t.rejects(tranca.lockLease('e').acquire(ms), { code: 'invalid', message: /durationMs/ })
  }
  t.throws(() => tranca.lockLease('e', { key: '' }), { code: 'invalid' })
  t.equal(await codeOf(eva.withLock('e', () => undefined, { waitMs: 60_000 })), 'ok')
})

await t.test('the message of a deadlock names its locks', async (t) => {
  const [x, y] = [await ana.lock('x'), await eva.lock('y')]
  const waiting = ana.lock('y', { priority: 1, within: x })
  await until('Ana waits', isQueued('y'))
  await t.rejects(eva.lock('x', { within: y }), { code: 'deadlock', message: /deadlock \((x, y|y, x)\)$/ })
  await y.release()
  await Promise.all([x.release(), (await waiting).release()])
})

await t.test('a name is exclusive while one of its re-entrant handles is', async (t) => {
  const canRead = () => codeOf(eva.withLock('f', () => undefined, { mode: 'shared', waitMs: 0 }))
  const [outer, inner] = [await ana.lock('f', { reentrant: true }), await ana.lock('f', { reentrant: true })]
  await Promise.all([inner.downgrade(), inner.downgrade()])
  await inner.downgrade()
  t.equal(await canRead(), 'held')
  await outer.release()
  t.equal(await canRead(), 'ok')
  t.equal(await codeOf(outer.downgrade()), 'notHolder')
  await inner.release()
  t.strictSame((await stateOf('f')).holders, [])
})

await t.test('a lock is not downgraded while a call within it uses its names', async (t) => {
  const outer = await ana.lock('k')
  const inner = await ana.lock('k', { within: outer })
  t.equal(await codeOf(outer.downgrade()), 'invalid')
  await inner.release()
  await outer.downgrade()
  t.equal(await codeOf(ana.lock('k', { within: outer })), 'upgrade')
  await outer.release()
  t.strictSame((await stateOf('k')).holders, [])
})

await t.test('a code is reserved until its last handle is released', async (t) => {
  const [first, second] = [await ana.holdCode('g'), await ana.holdCode('g')]
  await first.release()
  const [third] = await Promise.all([ana.holdCode('g'), second.release()])
  t.strictSame([third.isHeld, await eva.reserveCode('g')], [true, false])
  await third.release()
  t.equal(await eva.reserveCode('g'), true)
})

await t.test('the end of a block gives back, and a spec has defaults', async (t) => {
  const numbers = ana.sequence('invoice', { spec: {} })
  {
    await using _lock = await ana.lock('h')
    await using _permits = await ana.semaphore('h', { total: 1 }).acquire(1)
    await using number = await numbers.reserve()
    t.equal(number.text, '000000001')
  }
  {
    await using session = await connect(options)
    await session.owner('eva').lock('h', { waitMs: 0 })
    await session.owner('eva').semaphore('h', { total: 1 }).acquire(1, { waitMs: 0 })
    await using number = await numbers.reserve()
    t.equal(number.text, '000000001', 'it was rolled back')
    await number.confirm()
  }
  t.strictSame((await stateOf('h')).holders, [])
  t.equal((await numbers.reserve()).text, '000000002')
})

await t.test('leases, waits and the lines of a document go through a change of leader', async (t) => {
  const lines = Array.from({ length: 3_000 }, (_, at) => `item ${at % 1_500}`)
  const order = await ana.lock(lines)
  t.equal(order.names.length, 1_500)
  const second = ana.withLock(lines, (lock) => lock.token, { within: null })
  const [held, next] = [tranca.lockLease('i'), tranca.lockLease('i')]
  await held.acquire(HOUR_MS)
  const waiting = next.acquire(HOUR_MS, { waitMs: 120_000 })
  await until('the lease waits', isQueued('i'))
  const leader = (await tranca.session()).leader!.node
  process.kill(cluster.members.find(({ id }) => id === leader)!.pid!, 'SIGKILL')
  // This one ends after the new leader has ended each session that has only its time to live.
  await tranca.lockLease('j').acquire(3_000)
  await eva.withLock('j', () => undefined)
  t.strictSame([order.isHeld, await held.release()], [true, true])
  await Promise.all([waiting, order.release()])
  t.ok((await second) > order.token)
})
