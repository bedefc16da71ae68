import t from 'tap'
import { Random } from '../src/index.ts'

await t.test('the generator', async (t) => {
  await t.test('gives the same choices for the same seed on every machine', async (t) => {
    const random = new Random(20261121)
    t.strictSame(
      Array.from({ length: 4 }, () => random.below(1_000_000)),
      [396373, 987114, 837062, 377589],
    )
  })

  await t.test('keeps its bounds and reaches both ends', async (t) => {
    const random = new Random(1)
    const seen = new Set(Array.from({ length: 1_000 }, () => random.integer(3, 5)))
    t.strictSame([...seen].sort(), [3, 4, 5])
    t.equal(random.sample([1, 2, 3], 5).length, 3)
    t.equal(new Set(random.sample([1, 2, 3, 4], 3)).size, 3)
  })

  await t.test('chooses by weight', async (t) => {
    const random = new Random(2)
    const weights = new Map([
      ['often', 9],
      ['rarely', 1],
    ])
    const often = Array.from({ length: 10_000 }, () => random.weighted(weights)).filter(
      (name) => name === 'often',
    )
    t.ok(often.length > 8_700 && often.length < 9_300, `${often.length} of 10000`)
  })
})
