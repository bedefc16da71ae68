// Needs: time
import t from 'tap'
import { memberIds } from '../src/scene/cluster.ts'
import { minuteMs, open, pass } from './kit.ts'

t.test('all hardlocks are pulled: work goes on for a quarter of an hour', async (t) => {
  const scene = await open()
  for (const id of memberIds) scene.pull(id)
  await pass(scene, 14 * minuteMs)
  const { count } = scene.state.erp
  await pass(scene, 3 * minuteMs)
  t.ok(scene.state.erp.count > count)
  t.match(scene.state, { violation: undefined, erp: { isLicensed: true, isRefused: true } })
  scene.heal()
  await pass(scene, 10_000)
  t.match(scene.state, { violation: undefined, erp: { isLicensed: true, isRefused: false } })
})
