import t from 'tap'
import { GAPLESS, granted, World } from './kit.ts'

await t.test("changes of a sequence's settings are in the history", async (t) => {
  const world = new World()
  const admin = world.open('admin')
  granted(admin.do({ op: 'sequence.define', name: 'ft', spec: GAPLESS }))
  for (const _repeated of [false, true]) {
    granted(admin.do({ op: 'sequence.define', name: 'ft', spec: { ...GAPLESS, prefix: 'FT A/' } }))
    granted(admin.do({ op: 'sequence.configure', name: 'ft', jumpMax: 5, chained: true, mustFile: false }))
  }
  world.failOver()
  const lines = granted(world.query({ op: 'history.list', limit: 9 })).lines as { value: string }[]
  t.strictSame(
    lines.map(({ value }) => value),
    ['jumpMax 1000 -> 5, mustFile "" -> false, chained false -> true', 'prefix "A" -> "FT A/"'],
  )
})
