// Needs: time
import t from 'tap'
import { about, erp, randomOf, text } from './erp-kit.ts'
import { granted } from './kit.ts'

type Erp = ReturnType<typeof erp>
type Cause = 'other' | 'keyViolated' | 'numberStored' | undefined

function fail({ draw, send }: Erp, cause: Cause, times = 1): void {
  for (let time = 0; time < times; time++) {
    const { value, id } = draw()
    granted(send({ op: 'sequence.rollback', ...about, value, id, ...(cause && { cause }) }))
  }
}

const stopsOf = ({ world }: Erp) =>
  world.ledger.stops(world.wallMs).map(({ cause, counters }) => `${cause} ${counters?.[0]?.value}`)

t.test('no count of rollbacks changes the order, also below a number in use', async (t) => {
  const shop = erp()
  const random = randomOf(32)
  const first = shop.draw()
  shop.post()
  shop.end(first, false)
  for (let step = 0; step < 50; step++) {
    fail(shop, ([undefined, 'other', 'keyViolated'] as const)[step % 3], Math.floor(random() * 90))
    shop.post()
  }
  t.strictSame([...shop.documents].map(Number), [2, 1, ...Array.from({ length: 49 }, (_, at) => at + 3)])
  t.notMatch(JSON.stringify(shop.world.rows()), /failing|failures/)
})

t.test('a number on a stored document is set aside at once, up to a limit', async (t) => {
  const shop = erp()
  fail(shop, 'numberStored', 2)
  shop.post()
  t.strictSame([[...shop.documents], shop.setAside(), stopsOf(shop)], [[text(3)], [1, 2], []])
  fail(shop, 'numberStored', 1_010)
  t.strictSame(stopsOf(shop), ['numberFails 001002'])
})

t.test('five violated keys are a stop, and one step ends it', async (t) => {
  const shop = erp()
  shop.postMany(3)
  shop.imported(4, 4)
  fail(shop, 'keyViolated', 4)
  t.strictSame(stopsOf(shop), [])
  fail(shop, 'keyViolated')
  shop.world.failOver()
  t.strictSame(stopsOf(shop), ['numberFails 000004'])
  granted(shop.ensure(4, 'sequence.set'))
  t.strictSame([stopsOf(shop), shop.postMany(5)], [[], 0])
})

t.test('the step also works while a queue has the number, below one in use', async (t) => {
  const shop = erp()
  fail(shop, 'keyViolated', 5)
  const first = shop.draw()
  shop.post()
  granted(shop.ensure(1, 'sequence.set'))
  shop.world.failOver()
  shop.end(first, false)
  t.strictSame([shop.setAside(), shop.draw().value], [[1], text(3)])
})

t.test('a queue that retries a repeated order is no stop while other orders are stored', async (t) => {
  const shop = erp()
  const retry = () => {
    const { value, id } = shop.draw()
    shop.post()
    granted(shop.send({ op: 'sequence.rollback', ...about, value, id, cause: 'keyViolated' }))
    return stopsOf(shop)
  }
  t.strictSame(Array.from({ length: 40 }, retry).flat(), [])
  t.equal(shop.attention()[0]?.isFailing, true, 'it is a warning')
  fail(shop, 'keyViolated', 4)
  t.strictSame(stopsOf(shop), ['numberFails 000001'], 'five in a row are a stop')
})

for (const cause of ['other', undefined] as const) {
  t.test(`a document that is retried all night is a warning, and no stop (cause: ${cause})`, async (t) => {
    const shop = erp()
    fail(shop, cause, 500)
    t.strictSame([stopsOf(shop), shop.attention()[0]?.isFailing], [[], true])
    shop.post()
    t.strictSame(shop.attention(), [])
  })
}

t.test('programs that cannot look get past a stored number', async (t) => {
  const [named, lost, reporting] = [erp(), erp(), erp()]
  named.imported(1, 1)
  named.postMany(100, true, 'duplicateKey')
  lost.imported(1, lost.abandon(5).length)
  lost.postMany(500)
  reporting.imported(1, 1)
  for (const number of [reporting.draw(), reporting.draw()]) reporting.end(number, true)
  for (let time = 0; time < 100; time++) if (!reporting.post()) reporting.ensure(2)
  for (const shop of [named, lost, reporting])
    t.strictSame([shop.postMany(100) <= 5, shop.hasNoHole(), stopsOf(shop)], [true, true, []])
})
