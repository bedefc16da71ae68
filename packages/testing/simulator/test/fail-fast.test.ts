// Tests a connector with the option `failFast` against three simulated members.
import { Connector } from '@tranca/client'
import t from 'tap'
import { Outage } from './scene/outage.ts'

await t.test('only an outage ends a wait, and the session goes on after it', async (t) => {
  const scene = new Outage(1, t.testdir())
  await scene.ready()
  const host = scene.world.addHost('erp')
  const tranca = new Connector({ ...scene.optionsOf(host), ttlMs: 30_000, patienceMs: 5_000 })
  const { id } = await scene.awaits('a session', tranca.session())
  const pass = (ms: number) => scene.awaits('a pause', scene.pause(host, ms))
  /** Returns the code of the call's error, or 'ok', with the whole seconds that the call took. */
  const timed = async (call: Promise<unknown>) => {
    const sinceMs = scene.world.schedule.nowMs
    const code = await call.then(
      () => 'ok',
      (error) => error.code,
    )
    return `${code} ${Math.floor((scene.world.schedule.nowMs - sinceMs) / 1_000)}`
  }
  const click = () => timed(tranca.withLock('order', () => undefined))

  const held = await scene.awaits('the lock', tranca.owner('ana').lock('order'))
  const behindAna = click()
  await pass(10_000)
  scene.cluster.leader!.crash({ machine: true })
  await pass(10_000)
  await scene.awaits('the release', held.release())
  t.equal(await scene.awaits('the click', behindAna), 'ok 20', 'a busy lock and a failover are no outage')

  scene.stop(8_000)
  t.equal(await scene.awaits('the first click', click()), 'unreachable 5')
  t.equal(await scene.awaits('the second click', click()), 'unreachable 0')
  await pass(8_000)
  t.equal(await scene.awaits('the third click', click()), 'ok 0')
  t.equal((await scene.awaits('the session', tranca.session())).id, id)
})

await t.test('a lease fails fast, and the error hides no lease', async (t) => {
  const scene = new Outage(1, t.testdir())
  await scene.ready()
  const host = scene.world.addHost('erp')
  const tranca = new Connector({ ...scene.optionsOf(host), ttlMs: 30_000, patienceMs: 5_000 })
  const pass = (ms: number) => scene.awaits('a pause', scene.pause(host, ms))
  const take = (name: string, waitMs = 0) =>
    tranca
      .lockLease(name)
      .tryAcquire(3_600_000, { waitMs })
      .catch((error) => error.code)

  const held = await scene.awaits('the lock', tranca.owner('ana').lock('busy'))
  const behindAna = take('busy', 60_000)
  await pass(10_000)
  scene.stop(8_000)
  t.equal(await scene.awaits('the waiting lease', behindAna), 'unreachable')
  const sinceMs = scene.world.schedule.nowMs
  t.equal(await scene.awaits('a later lease', take('free')), 'unreachable')
  t.ok(scene.world.schedule.nowMs - sinceMs < 1_000, 'it fails at once')
  await pass(10_000)
  await scene.awaits('the release', held.release())
  await pass(5_000)
  t.strictSame(await scene.awaits('other holders', Promise.all([take('busy'), take('free')])), [true, true])

  // Next, the cluster stops in the middle of taking a timed lock: after the request `lock.acquire`, and just as the
  // client sends `lock.lease`, which sets the lock's duration.
  const session = await scene.awaits('the session', tranca.session())
  const call = session.call.bind(session)
  let steps = 0
  session.call = ((request: { op: string }, ...rest: [never]) => {
    if (request.op === 'session.call' && ++steps === 2) scene.stop(8_000)
    return call(request as never, ...rest)
  }) as never
  t.equal(await scene.awaits('the interrupted lease', take('late')), true)
  t.equal(steps, 2, 'the steps were lock.acquire and lock.lease')
})
