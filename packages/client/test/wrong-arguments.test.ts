import t from 'tap'
import { RefusedError } from '../src/errors.ts'
import { runBlock } from '../src/locks/take-lock.ts'
import { Owner } from '../src/owner.ts'

t.test('a lock name that is no text is named in the error', async (t) => {
  const expected = { code: 'invalid', message: /names: 4711 given, expected a text or an array of texts$/ }
  const noCaller = {} as never
  await t.rejects(
    runBlock({ caller: noCaller, owner: 'ana' }, 4711 as never, () => t.fail('the work ran'), {}),
    expected,
  )
  await t.rejects(async () => new Owner(noCaller, 'ana').lock(4711 as never), expected)
})

t.test('an unknown feature gets a hint only if it looks like the number of a product', async (t) => {
  const messageOf = (feature: string) =>
    new RefusedError('seat.acquire', 'unknownFeature', { feature }).message
  t.match(messageOf('4000'), /for the product 4000, pass a number$/)
  t.equal(messageOf('sales'), 'seat.acquire was refused: unknownFeature')
})
