// Needs: time
import { programCount } from '@tranca/client-kit'
import { Ledger } from '@tranca/ledger'
import { testSeed } from '@tranca/tool/random'
import t from 'tap'
import { searchNestedOnSimulator, searchOnSimulator } from './scene/programs.ts'

t.setTimeout(3_600_000)

await t.test('generated programs get their locks, licenses and numbers right', async (t) => {
  t.equal(await searchOnSimulator(t.testdir(), { seed: testSeed(), runs: programCount(150) }), undefined)
})

await t.test('nested blocks exclude each other, end, and starve no request', async (t) => {
  const runs = Math.ceil(programCount(150) / 4)
  t.equal(await searchNestedOnSimulator(t.testdir(), { seed: testSeed(), runs }), undefined)
})

await t.test(
  'the search finds a ledger that downgrades all grants of a name, and shrinks the program',
  async (t) => {
    const { apply } = Ledger.prototype
    t.teardown(() => void Object.assign(Ledger.prototype, { apply }))
    // Without its token and mode, a downgrade affects the owner's other grants of the name too.
    Ledger.prototype.apply = function (command) {
      const { token: _, mode: __, ...operation } = command.operation as never as Record<string, unknown>
      return apply.call(
        this,
        operation.op === 'lock.downgrade' ? ({ ...command, operation } as never) : command,
      )
    }
    const report = await searchOnSimulator(t.testdir(), { seed: 12, runs: 20 })
    t.match(report, /^program \d+ of seed 12 fails. Shrunk:(\n.*){2,8}\nWRONG: .*(notHolder|is shared)/)
  },
)
