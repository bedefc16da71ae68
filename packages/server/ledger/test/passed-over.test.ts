// Needs: time
// Numbers that keep failing for clients that cannot check their documents. failing-causes.test.ts has the other clients.
import t from 'tap'
import { about, erp, randomOf, text } from './erp-kit.ts'
import { GAPLESS, granted, SCOPE } from './kit.ts'

type Erp = ReturnType<typeof erp>

const DAY_MS = 86_400_000
const DUPLICATE = 'duplicateKey'
const UNHARMED = { doubts: [], gaps: [], hasNoHole: true }
const harmOf = ({ setAside, gaps, hasNoHole }: Erp) => ({
  doubts: setAside(),
  gaps: gaps(),
  hasNoHole: hasNoHole(),
})

/** Posts good and faulty documents side by side. */
function together({ draw, end }: Erp, areGood: readonly boolean[], evidence?: string): void {
  for (const [at, number] of areGood.map(draw).entries()) end(number, areGood[at]!, evidence)
}

/** Number 1 is imported and has failed once, and number 2 is confirmed. */
function overtaken(level?: number): Erp {
  const shop = erp(level)
  shop.imported(1, 1)
  together(shop, [true, true], DUPLICATE)
  return shop
}

for (const evidence of ['notCommitted', DUPLICATE]) {
  t.test(`faulty documents that fail with ${evidence} leave no hole, in any rhythm`, async (t) => {
    const random = randomOf(evidence.length)
    const some = <T>(max: number, make: () => T) =>
      Array.from({ length: 1 + Math.floor(random() * max) }, make)
    const rhythms = Array.from({ length: 60 }, () => some(4, () => some(5, () => random() < 0.5)))
    for (const rhythm of [[[false, true, true]], [[false, true]], ...rhythms]) {
      const shop = erp()
      for (let round = 0; round < 60; round++) for (const group of rhythm) together(shop, group, evidence)
      shop.postMany(20)
      t.strictSame([harmOf(shop), shop.attention()], [UNHARMED, []], JSON.stringify(rhythm))
    }
  })
}

t.test('abandoned reservations among rollbacks leave nothing in doubt', async (t) => {
  const shop = erp()
  const random = randomOf(30)
  for (let step = 0; step < 8_000; step++) {
    const chance = random()
    if (chance < 0.1) shop.abandon()
    else shop.post(chance >= 0.25)
  }
  shop.postMany(10)
  t.strictSame(harmOf(shop), UNHARMED)
})

t.test('a user who keeps an offered number open does not make its next offer rare', async (t) => {
  const shop = erp()
  for (let round = 0; round < 2; round++) together(shop, [false, true], DUPLICATE)
  shop.post()
  const kept = shop.draw()
  t.equal(kept.value, text(1))
  shop.postMany(1_000)
  shop.end(kept, false)
  t.strictSame(shop.attention(), [])
  const again = shop.draw()
  t.equal(again.value, text(1))
  shop.end(again, false)
  shop.postMany(10)
  t.strictSame(harmOf(shop), UNHARMED)
})

t.test('a document that fails all night moves the counter only a little', async (t) => {
  for (const fail of [(shop: Erp) => shop.post(false, DUPLICATE), (shop: Erp) => shop.abandon()]) {
    const shop = erp()
    for (let retry = 0; retry < 1_000; retry++) fail(shop)
    t.match(shop.attention(), [{ isFailing: true }])
    t.ok(shop.attention()[0]!.free <= 34)
    shop.world.pass(DAY_MS)
    t.strictSame(shop.attention(), [], 'the finding ends by itself')
    shop.postMany(5)
    t.strictSame(harmOf(shop), UNHARMED)
  }
})

t.test('numbers that were open together and fail together are no failing counter', async (t) => {
  const shop = erp()
  together(shop, [false, false, true])
  shop.post()
  together(shop, Array(100).fill(false))
  t.notOk(shop.attention()[0]?.isFailing)
  for (let round = 0; round < 36; round++) {
    shop.world.failOver()
    together(shop, [false, false])
  }
  t.match(shop.attention(), [{ isFailing: true }])
})

t.test('an imported number is offered ever more rarely, and a restart changes nothing', async (t) => {
  const [shop, restarted] = [overtaken(), overtaken()]
  const first = Array.from({ length: 100 }, () => shop.post(true, DUPLICATE))
  const again = first.map(() => {
    restarted.world.failOver()
    return restarted.post(true, DUPLICATE)
  })
  t.strictSame(again, first)
  const failed = [first.filter((isStored) => !isStored).length, shop.postMany(2_000)] as const
  t.ok(failed[0] <= 16 && failed[1] <= 8, `${failed} have failed`)
  t.strictSame([harmOf(shop), shop.attention()[0]!.passedOver], [UNHARMED, { count: 1, value: '000001' }])
  shop.world.pass(8 * DAY_MS)
  t.equal(shop.attention()[0]!.stranded, undefined, 'it is not exported as unused')
  granted(
    shop.send({ op: 'sequence.gap', ...about, from: text(1), to: text(1), reason: 'found on a document' }),
  )
  t.notMatch(JSON.stringify(shop.world.rows()), /failures/)
})

const imports: Record<string, (shop: Erp) => unknown> = {
  'a number that a lost holder has committed': (shop) => shop.imported(1, shop.abandon().length),
  'a block that a lost holder has committed': (shop) => shop.imported(1, shop.abandon(100).length),
}

for (const [what, prepare] of Object.entries(imports)) {
  t.test(`${what} does not stop a single user without evidence`, async (t) => {
    const shop = erp()
    prepare(shop)
    const failed = [shop.postMany(1_500), shop.postMany(500)] as const
    t.ok(failed[1] <= 10, `${failed} have failed`)
    t.strictSame(harmOf(shop), UNHARMED)
  })
}

t.test('a violated key gets a single user past scattered imports', async (t) => {
  const everySecond = Array.from({ length: 50 }, (_, at) => [2 * at + 1, 2 * at + 1])
  for (const ranges of [
    [
      [1, 1],
      [3, 30],
    ],
    everySecond,
  ]) {
    const shop = erp()
    for (const [from, to] of ranges) shop.imported(from!, to!)
    const failed = [shop.postMany(1_500, true, DUPLICATE), shop.postMany(500, true, DUPLICATE)] as const
    t.ok(failed[1] <= 10, `${failed} have failed`)
    t.strictSame(harmOf(shop), UNHARMED)
  }
})

t.test('a violated key gets a single user past an import', async (t) => {
  for (const [count, failures] of [
    [1, 2],
    [3, 10],
    [32, 95],
  ] as const) {
    const shop = erp()
    shop.imported(1, count)
    t.equal(shop.postMany(failures + 1, true, DUPLICATE), failures)
    shop.postMany(500, true, DUPLICATE)
    t.ok(shop.postMany(100, true, DUPLICATE) <= 5)
  }
})

t.test('16 users with 30% of rollbacks get past imports, and leave no hole', async (t) => {
  const shop = erp()
  const random = randomOf(16)
  shop.imported(4, 8)
  shop.imported(500, 500)
  const open = Array.from({ length: 16 }, shop.draw)
  for (let step = 0; step < 3_000; step++) {
    const at = Math.floor(random() * open.length)
    const isGood = random() >= 0.3
    shop.end(open[at]!, isGood, isGood ? DUPLICATE : undefined)
    open[at] = shop.draw()
  }
  for (const number of open) shop.end(number, true)
  t.ok(shop.postMany(100) <= 3)
  t.strictSame([harmOf(shop), shop.attention()[0]!.passedOver], [UNHARMED, { count: 6, value: '000004' }])
})

t.test('billing runs get past a number that a lost holder has committed', async (t) => {
  const { draw, send, imported, abandon } = erp()
  imported(1, abandon().length)
  const runs = Array.from({ length: 30 }, () => {
    const numbers = Array.from({ length: 50 }, draw)
    const action = numbers.some(({ value }) => value === text(1)) ? 'rollback' : 'confirm'
    granted(send({ op: 'sequence.settle', ...about, action, numbers, document: '' }))
    return action
  })
  t.ok(runs.slice(20).filter((action) => action === 'rollback').length <= 2, runs.join())
})

t.test('a chain keeps its order', async (t) => {
  const { send, draw, end, abandon } = erp()
  granted(send({ op: 'sequence.configure', name: 'nf', chained: true }))
  abandon()
  for (let retry = 0; retry < 10; retry++) {
    const number = draw()
    t.equal(number.value, text(1))
    end(number, false, DUPLICATE)
  }
})

t.test('a program that reports its largest number at each start makes no gap', async (t) => {
  const shop = erp()
  for (let start = 0; start < 20; start++) {
    for (let round = 0; round < 3; round++) together(shop, [false, true])
    t.equal(granted(shop.ensure(Math.max(...[...shop.documents].map(Number)))).moved, false)
  }
  shop.postMany(10)
  t.strictSame(harmOf(shop), UNHARMED)

  const cured = overtaken()
  cured.post()
  cured.ensure(2)
  t.equal(cured.post(), true, 'it still gets a program past a number that keeps failing')
})

t.test('a trial of level 6 ends with the upgrade, and its number stays free', async (t) => {
  const shop = overtaken(6)
  shop.postMany(10)
  shop.world.raise()
  shop.world.failOver()
  t.ok(shop.postMany(100, true, DUPLICATE) <= 15)
  t.strictSame(harmOf(shop), UNHARMED)
  t.notMatch(JSON.stringify(shop.world.rows()), /trial/)
})

t.test('a counter that was nearly used up needs no attention once its period is over', async (t) => {
  const { world, send, attention } = erp()
  const spec = { ...GAPLESS, reset: 'day' } as const
  granted(
    send({
      op: 'sequence.set',
      owner: 'u',
      name: 'daily',
      scope: SCOPE,
      spec,
      value: '990000',
      reason: 'busy',
    }),
  )
  t.equal(attention().length, 1)
  world.pass(DAY_MS)
  t.equal(attention().length, 0)
})

t.test('a read-only window says nothing about a number', async (t) => {
  const shop = erp()
  for (let retry = 0; retry < 50; retry++) shop.post(false, 'writeRefused')
  t.strictSame(shop.attention(), [])
})
