// Needs: time
import { programCount } from '@tranca/client-kit'
import { testSeed } from '@tranca/tool/random'
import t from 'tap'
import { searchFixedOrderOnSimulator, searchOnSimulator } from './scene/programs.ts'

t.setTimeout(3_600_000)

await t.test('generated programs get their locks, licenses and numbers right', async (t) => {
  t.equal(await searchOnSimulator(t.testdir(), { seed: testSeed(), runs: programCount(150) }), undefined)
})

await t.test(
  'programs that lock in one fixed order always end, and get no deadlock within 10 s',
  async (t) => {
    const runs = Math.ceil(programCount(150) / 5)
    t.equal(await searchFixedOrderOnSimulator(t.testdir(), { seed: testSeed(), runs }), undefined)
  },
)

await t.test(
  'the search finds that overlapping locks go wrong at level 7, and shrinks the program',
  async (t) => {
    const report = await searchOnSimulator(t.testdir(), { seed: 7, runs: 20, level: 7 })
    t.match(report, /^program \d+ of seed 7 fails. Shrunk:(\n.*){2,8}\nWRONG: .*(notHolder|is shared)/)
  },
)
