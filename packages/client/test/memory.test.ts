import t from 'tap'
import { MemoryConnector } from '../src/index.ts'
import { testContract } from './connector-contract.ts'

await testContract(t, () => {
  const tranca = new MemoryConnector()
  return { tranca, database: {}, pass: (ms) => tranca.advance(ms) }
})

await t.test('what it does not model is refused', async (t) => {
  const tranca = new MemoryConnector()
  const refusal = { code: 'invalid', message: /does not model .*emptyNamespace/ }
  const numbers = await tranca.numbers({})
  await t.rejects(tranca.seat('fiscal', { user: 'ana' }).acquire(1_000), refusal)
  await t.rejects(
    tranca.withLock('a', () => undefined, { priority: 1 }),
    refusal,
  )
  await t.rejects(
    numbers.transaction((_, draw) => draw('nf', { period: '2020' })),
    refusal,
  )
  await t.rejects(
    numbers.transaction((_, draw) => draw.lock('a')),
    refusal,
  )
  t.throws(() => new MemoryConnector({ addresses: [] } as never), /addresses: no such option/)
  t.throws(() => new MemoryConnector({ products: { 4000: -1 } }), /^products: expected/)
  t.throws(() => tranca.advance(-1), RangeError)
})

await t.test('a test sets the units and the time, and its work gets its double', async (t) => {
  const tranca = new MemoryConnector({ products: { 7: 1 } })
  await tranca.seat(7, { user: 'ana' }).acquire(86_400_000)
  t.equal(await tranca.freeUnits(7), 0)
  const database = { query: () => undefined }
  const numbers = await tranca.numbers(database)
  const spec = { width: 1, reset: 'year', utcOffsetMinutes: 0 } as const
  const draw = () =>
    numbers.transaction(async (connection, draw) => [connection, (await draw('nf', { spec })).text])
  t.strictSame(
    [await draw(), await draw()],
    [
      [database, '1'],
      [database, '2'],
    ],
  )
  tranca.advance(366 * 86_400_000)
  t.strictSame([await tranca.freeUnits(7), await draw()], [1, [database, '1']])
})
