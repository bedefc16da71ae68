// Rows must not depend on today's wording: a member whose rows differ from the majority's stops.
import { expectations } from '@tranca/messages'
import t from 'tap'
import { Ledger } from '../src/index.ts'
import { natures } from '../src/license/natures.ts'
import { gapReasons } from '../src/sequence/gap-reasons.ts'
import { lockOperation, World } from './kit.ts'

t.test('the texts that rows contain keep their words', async (t) => {
  const { restored, ofSite, expired, emergency, ...plain } = gapReasons
  t.strictSame(
    [
      restored(7, 'why'),
      ofSite('recife'),
      expired({ validUntil: '2026-01-31', attachment: '' }),
      expired({ validUntil: '2026-01-31', attachment: 'CAF 9' }),
      ...Object.values({ ...plain, ...emergency, ...natures }),
    ],
    [
      'restored from index 7: why',
      'numbers of recife',
      'the authorization ended on 2026-01-31',
      'the authorization ended on 2026-01-31: CAF 9',
      'reserved or given back before',
      'in no authorized range',
      'used, not a gap: issued in an emergency',
      'issued in an emergency and rolled back',
      'issued twice: in an emergency, and by the cluster or in a declaration',
      'a product with units',
      'concurrent or processing',
    ],
  )
})

t.test('a reworded text changes no row, also none that an earlier release stored', async (t) => {
  const texts = expectations.texts as Record<string, string>
  const before = texts.length!
  texts.length = 'between {min} and {max} letters'
  t.teardown(() => Object.assign(texts, { length: before }))
  const place = { field: 'locks.name', value: '' }
  const expected = '1 to 512 characters'
  const expectation = { code: 'length', values: { min: 1, max: 512 } }

  for (const [level, stored, words] of [
    [4, { ...place, expected }, expected],
    [5, { ...place, expected, expectation }, expected],
    [undefined, { ...place, expectation }, 'between 1 and 512 letters'],
  ] as const) {
    const world = new World({}, level)
    const { session, generation } = world.open('a')
    const command = { session, generation, id: 1, body: 1, acks: [], operation: lockOperation('u', '') }
    const first = world.ledger.apply(command)
    const rows = [...world.raise().ledger.rows()]
    const row = rows.find(({ key }) => key.startsWith('a/'))!.value as { result: { detail: object } }
    t.equal(JSON.stringify(row.result.detail), JSON.stringify(stored), 'the row')
    t.equal(first?.ok === false && first.detail.expected, words, 'the answer has words')
    t.strictSame(world.ledger.apply(command), first, 'and so has the answer to a repeated request')
    t.strictSame(Ledger.restore(rows, { sink: world }).apply(command), first, 'also after a restart')
  }
})
