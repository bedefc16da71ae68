// A connector with `failFast` against three simulated members.
import { Connector } from '@tranca/client'
import t from 'tap'
import { Outage } from './scene/outage.ts'

await t.test('only an outage ends a wait, and the session goes on after it', async (t) => {
  const scene = new Outage(1, t.testdir())
  await scene.ready()
  const host = scene.world.addHost('erp')
  const tranca = new Connector({ ...scene.optionsOf(host), ttlMs: 30_000, failFast: true, patienceMs: 5_000 })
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
