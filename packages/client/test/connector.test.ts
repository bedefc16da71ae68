import t from 'tap'
import { Connector } from '../src/index.ts'
import { fakeCluster } from './fake-cluster.ts'

await t.test(
  'a refused session is asked for again, ever more slowly, and calls get the refusal',
  async (t) => {
    const { world, cluster, reach } = fakeCluster()
    const askedMs: number[] = []
    cluster.fate = ({ operation }) => {
      if (operation.op !== 'session.open') return 'pass'
      askedMs.push(world.now())
      return { refuse: 'sessionsExceeded' }
    }
    const tranca = new Connector({ ...reach, namespace: 'test' })
    const user = tranca.owner('u')
    await t.rejects(world.until(user.lock('a')), { code: 'sessionsExceeded' })
    await t.rejects(world.until(user.lock('a')), { code: 'sessionsExceeded' })
    await world.pass(20_000)
    const pauses = askedMs.slice(1).map((atMs, before) => Math.floor((atMs - askedMs[before]!) / 100))
    t.strictSame(pauses, [1, 2, 4, 8, 16, 32, 50, 50])
    cluster.fate = () => 'pass'
    await world.untilTrue(() => tranca.isConnected, 6_000)
    t.ok((await world.until(user.lock('a'))).isHeld)
    await world.until(tranca.close())
  },
)

await t.test(
  'an owner goes on after each outage of more than a minute, and a lost lock releases no new one',
  async (t) => {
    const { world, network, cluster, reach } = fakeCluster()
    const tranca = new Connector({ ...reach, namespace: 'test', failFast: false })
    const events: string[] = []
    tranca.on('connected', () => events.push('connected')).on('lost', ({ code }) => events.push(code))
    const user = tranca.owner('u')
    for (const name of ['a', 'b']) {
      const lock = await world.until(user.lock(name, { reentrant: false }))
      for (const node of cluster.nodes) {
        node.isUp = false
        node.cutAll()
      }
      await world.pass(40_000)
      t.equal(lock.lossReason, 'sessionLost')
      await t.rejects(world.until(user.lock(name), 31_000), { code: 'unreachable' })
      const waiting = user.lock(`${name}2`)
      for (const node of cluster.nodes) node.isUp = true
      t.ok((await world.until(waiting)).isHeld)
      await t.rejects(world.until(lock.release()), { code: 'sessionLost' })
    }
    t.strictSame(events, ['connected', 'sessionLost', 'connected', 'sessionLost', 'connected'])
    await world.until(tranca.close())
    const dials = network.dialed.length
    await world.pass(60_000)
    t.equal(network.dialed.length, dials, 'nothing is dialed after the end')
  },
)

for (const failFast of [true, false]) {
  await t.test(`a stall before the first session is no outage, with failFast ${failFast}`, async (t) => {
    const { world, reach } = fakeCluster()
    const tranca = new Connector({ ...reach, namespace: 'test', patienceMs: 5_000, failFast })
    const first = tranca.owner('u').lock('a')
    world.stall(6_000)
    const second = tranca.owner('u').lock('b')
    t.strictSame(
      (await world.until(Promise.all([first, second]))).map(({ isHeld }) => isHeld),
      [true, true],
    )
    await world.until(tranca.close())
  })
}

await t.test('a program that retries at once lets the connector come back', async (t) => {
  const { world, cluster, reach } = fakeCluster()
  const tranca = new Connector({ ...reach, namespace: 'test', patienceMs: 3_000 })
  await world.untilTrue(() => tranca.isConnected, 6_000)
  for (const node of cluster.nodes) {
    node.isUp = false
    node.cutAll()
  }
  await t.rejects(world.until(tranca.owner('u').lock('a')), { code: 'unreachable' })
  let hasFailed = false
  const next = tranca
    .owner('u')
    .lock('a')
    .catch(() => (hasFailed = true))
  await new Promise(setImmediate)
  t.equal(hasFailed, false, 'the error comes from a timer, so the event loop turns')
  t.equal(await world.until(next, 10), true)
  await world.until(tranca.close())
})

await t.test(
  'by default, calls fail at once from the first full wait until the cluster is back',
  async (t) => {
    const { world, cluster, reach } = fakeCluster()
    const tranca = new Connector({ ...reach, namespace: 'test', patienceMs: 5_000 })
    const user = tranca.owner('u')
    const failsAfterMs = async (call: Promise<unknown>, code = 'unreachable') => {
      const startMs = world.now()
      await t.rejects(world.until(call), { code })
      return Math.round((world.now() - startMs) / 1_000) * 1_000
    }
    const stop = () => {
      for (const node of cluster.nodes) {
        node.isUp = false
        node.cutAll()
      }
    }
    const start = () => {
      for (const node of cluster.nodes) node.isUp = true
    }
    stop()
    t.equal(await failsAfterMs(user.lock('a')), 5_000, 'before the first session')
    t.equal(await failsAfterMs(user.lock('a')), 0)
    start()
    for (const downMs of [0, 40_000]) {
      await world.untilTrue(() => tranca.isConnected, 6_000)
      stop()
      const duringFailover = user.lock(`failover/${downMs}`)
      await world.pass(2_000)
      start()
      const lock = await world.until(duringFailover)
      await world.pass(1_000)

      stop()
      const fullWait = t.rejects(user.lock('b'), { code: 'unreachable' })
      const released = lock.release().then(
        () => 'released',
        ({ code }) => code,
      )
      await world.pass(3_500)
      t.equal(await failsAfterMs(user.lock('c')), 2_000, 'a later call ends with the first full wait')
      await fullWait
      t.equal(await failsAfterMs(tranca.seat(1, { user: 'ana' }).release()), 0)
      await world.pass(downMs)
      t.equal(await failsAfterMs(user.license(1)), 0, 'the loss of the session causes no second wait')
      start()
      await world.pass(6_000)
      t.ok((await world.until(user.lock('d'))).isHeld)
      t.equal(await released, downMs === 0 ? 'released' : 'sessionLost', 'a release is never dropped')
    }
    await world.untilTrue(() => tranca.isConnected, 6_000)
    await world.until(tranca.close())
    t.throws(
      () => new Connector({ ...reach, namespace: 'test', failFast: 'no' as never }),
      /failFast: string given/,
    )
  },
)
