import t from 'tap'
import { about, erp, randomOf, text } from './erp-kit.ts'
import { granted, outcome } from './kit.ts'

t.test('an application that draws one number at a time gets them in order, whatever fails', async (t) => {
  const { draw, end, documents } = erp()
  const random = randomOf(7)
  for (let step = 0; step < 2_000; step++) end(draw(), random() < 0.1)
  t.ok(documents.size > 100)
  t.strictSame(
    [...documents],
    Array.from({ length: documents.size }, (_, at) => text(at + 1)),
  )
})

t.test('a counter on which nothing succeeds is reported, and the cure frees it', async (t) => {
  const { postMany, imported, setAside, attention, ensure } = erp()
  postMany(3)
  imported(4, 5)
  t.equal(postMany(50), 50)
  t.match(attention(), [{ isFailing: true }])
  granted(ensure(5))
  t.strictSame([postMany(20), setAside(), attention()], [0, [], []])
})

t.test('after any number of failures without a cause in the number, all numbers come back', async (t) => {
  for (const failures of [4, 5, 6, 20, 36, 37, 150, 210, 450]) {
    const { postMany, setAside, hasNoHole, attention } = erp()
    postMany(3)
    postMany(failures, false)
    t.equal(attention().length, failures >= 37 ? 1 : 0)
    t.equal(postMany(33), 0)
    t.strictSame([setAside(), hasNoHole(), attention()], [[], true, []], `${failures} failures`)
  }
})

t.test('a bad document that is retried between good ones sets nothing aside', async (t) => {
  for (const retries of [1, 2, 3, 5, 8]) {
    for (const good of [1, 2, 3]) {
      const { postMany, setAside, hasNoHole } = erp()
      postMany(6, false)
      for (let round = 0; round < 30; round++) {
        postMany(good)
        postMany(retries, false)
      }
      postMany(40)
      t.strictSame([setAside(), hasNoHole()], [[], true], `${retries} retries, ${good} good`)
    }
  }
})

t.test('no number is passed over if there is no other number', async (t) => {
  const range = {
    prefix: '',
    from: '000001',
    to: '000003',
    validFrom: '2026-01-01',
    validUntil: '2027-01-01',
    attachment: '',
  }
  const { send, draw, end } = erp()
  granted(send({ op: 'sequence.authorize', ...about, ranges: [range], reason: 'resolution 1' }))
  const [first, second] = [draw(), draw()]
  end(first, false, 'duplicateKey')
  end(second, true)
  const next = (isGood: boolean) => {
    const number = draw()
    end(number, isGood, 'duplicateKey')
    return Number(number.value)
  }
  t.strictSame([next(false), next(true)], [1, 3], 'number 1 is passed over while 3 is left')
  t.strictSame([next(false), next(false), next(false)], [1, 1, 1])
})

for (const op of ['sequence.ensureAtLeast', 'sequence.set'] as const) {
  t.test(`${op} cures a counter after any number of failures`, async (t) => {
    for (const failures of [1, 5, 6, 7, 12]) {
      const { world, postMany, imported, ensure, gaps, setAside } = erp()
      postMany(3)
      imported(4, 5)
      postMany(failures)
      granted(ensure(5, op))
      world.failOver()
      t.equal(postMany(20), 0, `after ${failures}`)
      t.strictSame([gaps()[0]![0], gaps().at(-1)![1], setAside()], [4, 5, []])
    }
  })
}

t.test('the cure works while its caller still has the number', async (t) => {
  const { draw, end, imported, ensure, postMany, setAside } = erp()
  imported(1, 2)
  const number = draw()
  ensure(2)
  end(number, true)
  t.strictSame([postMany(5), setAside()], [0, [1]])
})

t.test('a program that reports its own largest number leaves free numbers alone', async (t) => {
  const { draw, end, ensure, postMany, hasNoHole } = erp()
  const [first, second] = [draw(), draw()]
  end(first, false)
  end(second, true)
  t.strictSame(granted(ensure(2)), { value: '000002', moved: false })
  t.equal(outcome(ensure(0, 'sequence.set')), 'backwards')
  postMany(1)
  t.ok(hasNoHole())
})

t.test('to take a jump back frees the numbers that it took', async (t) => {
  const { world, send, draw, end, ensure, gaps } = erp()
  const numbers = [draw(), draw(), draw(), draw()]
  for (const [at, number] of numbers.entries()) end(number, at === 1)
  ensure(900)
  t.strictSame(gaps(), [
    [1, 1],
    [3, 4],
    [5, 900],
  ])
  world.failOver()
  granted(send({ op: 'sequence.undo', ...about, reason: 'a test record' }))
  world.failOver()
  t.strictSame(
    [gaps(), [draw(), draw(), draw(), draw()].map(({ value }) => Number(value))],
    [[], [1, 3, 4, 5]],
  )
})

t.test('lost numbers become gap records, once', async (t) => {
  const { world, send, draw, end, postMany, gaps } = erp()
  const declare = (from: number, to: number) =>
    send({
      op: 'sequence.declareLost',
      ...about,
      from: text(from),
      to: text(to),
      reason: 'lost in a failover',
    })
  postMany(8)
  const [free, open] = [draw(), draw()]
  end(free, false)
  t.strictSame([declare(0, 2), declare(2, 11), declare(2, 10)].map(outcome), [
    'invalid',
    'invalid',
    'invalid',
  ])
  end(open, true)
  t.strictSame(
    [declare(4, 5), declare(2, 10), declare(2, 10)].map((one) => granted(one).count),
    [2, 7, 0],
  )
  world.failOver()
  t.strictSame(gaps(), [
    [4, 5],
    [2, 3],
    [6, 10],
  ])
  const report = JSON.parse(granted(send({ op: 'sequence.attest', ...about })).report as string)
  t.strictSame([report.confirmed, report.gaps[0].wasConfirmed, draw().value], [1, true, '000011'])
})
