import { limits, type ResultOf } from '@tranca/protocol'
import t from 'tap'
import { GAPLESS, granted, SCOPE, World } from './kit.ts'

const about = { owner: 'u', name: 'nf', scope: SCOPE } as const
const DATABASE = 7

function erp(spec: object = {}) {
  const world = new World()
  const client = world.open('erp')
  granted(client.do({ op: 'sequence.define', name: 'nf', spec: { ...GAPLESS, ...spec } }))
  const reserve = (count: number) =>
    client.do({ op: 'sequence.reserve', ...about, database: DATABASE, count })
  return {
    world,
    client,
    reserve,
    draw(count: number) {
      const first = granted(reserve(count)) as ResultOf<'sequence.reserve'>
      return [first, ...(first.more ?? [])].map(({ value, id, reissued }) => ({ value, id, reissued }))
    },
    settle: (action: 'confirm' | 'rollback' | 'depart', numbers: { value: string; id: number }[], why = {}) =>
      granted(client.do({ op: 'sequence.settle', ...about, action, numbers, document: '', ...why })).settled,
    stateOf: (value: string) =>
      granted(world.query({ op: 'sequence.lookup', namespace: 'erp', name: 'nf', scope: SCOPE, value }))
        .state,
  }
}

t.test('many numbers come as single ones do: those that came back first', async (t) => {
  const { draw, settle, stateOf } = erp()
  const [one, two, three] = draw(3)
  t.equal(settle('rollback', [one!, three!]), 2)
  t.equal(settle('confirm', [two!]), 1)
  t.strictSame(
    draw(3).map(({ value, reissued }) => [value, reissued]),
    [
      ['000001', true],
      ['000003', true],
      ['000004', false],
    ],
  )
  t.strictSame(['000001', '000002', '000004'].map(stateOf), ['reserved', 'confirmed', 'reserved'])
})

t.test(
  'the answer ends before a number that would be refused, and the next request names the cause',
  async (t) => {
    const { draw, reserve } = erp({ start: '999998' })
    t.strictSame(
      draw(5).map(({ value }) => value),
      ['999998', '999999'],
    )
    t.match(reserve(3), { ok: false, cause: 'overflow' })
  },
)

t.test('a repeated request counts the same, and a confirmed number never returns', async (t) => {
  const { draw, settle, stateOf } = erp()
  const numbers = draw(3)
  t.equal(settle('confirm', numbers.slice(0, 2)), 2)
  t.equal(settle('confirm', numbers.slice(0, 2)), 2)
  t.equal(settle('rollback', numbers), 1)
  t.strictSame(['000001', '000002', '000003'].map(stateOf), ['confirmed', 'confirmed', 'free'])
  draw(1)
  t.equal(settle('confirm', numbers.slice(2)), 0, 'an old reservation says nothing about the new one')
})

t.test('numbers that have departed return only with evidence', async (t) => {
  const { draw, settle, stateOf } = erp()
  const numbers = draw(2)
  t.equal(settle('depart', numbers, { document: 'transactionLost' }), 2)
  t.equal(settle('rollback', numbers, { database: DATABASE }), 0)
  t.equal(stateOf('000002'), 'inDoubt')
  t.equal(settle('rollback', numbers, { evidence: 'no document has them' }), 2)
  t.equal(stateOf('000002'), 'free')
})

t.test('one failed run does not look like a counter of which every number fails', async (t) => {
  const { world, client, draw, settle } = erp()
  const isFailing = () =>
    (
      granted(
        world.query({ op: 'sequence.list', namespace: 'erp', prefix: '', limit: 1 }),
      ) as ResultOf<'sequence.list'>
    ).sequences[0]!.isFailing
  const numbers = draw(limits.numbersPerRequestMax)
  t.equal(settle('rollback', numbers), limits.numbersPerRequestMax)
  const afterGroup = isFailing()
  for (let round = 0; round < 40; round++)
    for (const { value, id } of draw(2)) granted(client.do({ op: 'sequence.rollback', ...about, value, id }))
  t.strictSame([afterGroup, isFailing()], [undefined, true])
})
