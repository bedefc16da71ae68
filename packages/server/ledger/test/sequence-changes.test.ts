import t from 'tap'
import { GAPLESS, granted, World } from './kit.ts'

for (const [level, expected] of [
  [3, []],
  [4, ['jumpMax 1000 -> 5, chained false -> true', 'prefix "A" -> "FT A/"']],
] as const) {
  await t.test(`changes of a sequence's settings in the history, at level ${level}`, async (t) => {
    const world = new World({}, level)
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
      expected,
    )
  })
}
