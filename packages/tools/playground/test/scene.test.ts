// Needs: time
import t from 'tap'
import { memberIds } from '../src/scene/cluster.ts'
import { minuteMs, open, pass } from './kit.ts'

t.test('the cluster was away for longer than the session: invoices do not wait for the lock', async (t) => {
  const scene = await open()
  for (const id of memberIds) scene.kill(id)
  await pass(scene, 2 * minuteMs)
  const { count } = scene.state.erp
  scene.heal()
  await pass(scene, 10_000)
  t.ok(scene.state.erp.count > count, 'whoever has the lock keeps it for the time of a session')
  await pass(scene, minuteMs)
  t.not(scene.state.erp.lock, undefined)
  t.equal(scene.state.violation, undefined)
})

t.test('while time stands still, a member is on or off at once', async (t) => {
  const scene = await open()
  scene.kill(1)
  t.notOk(scene.state.members[0]!.isOn)
  scene.start(1)
  t.ok(scene.state.members[0]!.isOn)
  scene.kill(1)
  t.notOk(scene.state.members[0]!.isOn)
  scene.start(1)
  await pass(scene, 3_000)
  t.ok(scene.state.members[0]!.lastIndex > 0)
})
