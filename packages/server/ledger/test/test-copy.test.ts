import t from 'tap'
import { GAPLESS, granted, outcome, World } from './kit.ts'

t.test('a namespace for tests begins after production, and only such a one is reset', async (t) => {
  const world = new World()
  const [erp, staging] = [world.open('a'), world.open('b', { namespace: 'staging' })]
  const draw = (client: typeof erp, database: number) =>
    granted(client.reserve('u', 'nf', { spec: GAPLESS, database })).value
  const copy = (client: typeof erp, from: string, database: number) =>
    outcome(client.do({ op: 'sequence.copy', from, database }))
  t.equal(copy(staging, 'erp', 2), 'invalid', 'there is nothing to copy')
  draw(erp, 1)
  t.equal(copy(staging, 'erp', 2), 'ok')
  world.failOver()
  t.strictSame([draw(staging, 2), draw(staging, 2), draw(staging, 2)], ['000002', '000003', '000004'])
  staging.rollBack('u', 'nf', '000002')
  staging.do({ op: 'owner.release', owner: 'u' })
  t.equal(
    outcome(erp.reserve('u', 'nf', { database: 2 })),
    'invalid',
    'the copy gets no number of production',
  )
  t.strictSame(
    [copy(erp, 'staging', 3), copy(erp, 'erp', 3), copy(staging, 'staging', 3)],
    ['invalid', 'invalid', 'invalid'],
  )
  world.failOver()
  t.equal(copy(staging, 'erp', 3), 'ok')
  world.failOver()
  t.strictSame([world.ledger.counts().inDoubt, draw(staging, 3), draw(erp, 1)], [0, '000005', '000002'])
  for (let times = 0; times < 7; times++) draw(erp, 1)
  t.equal(copy(staging, 'erp', 4), 'ok')
  world.failOver()
  t.equal(draw(staging, 4), '000010')
})
