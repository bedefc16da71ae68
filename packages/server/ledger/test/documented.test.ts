import type { ResultOf } from '@tranca/protocol'
import t from 'tap'
import { about, erp, text } from './erp-kit.ts'
import { granted, outcome } from './kit.ts'

const reason = 'lost by the database'

/** At level 6, two ids on one table have held the counter, and the stored invoices 1 to 10 were declared as lost. */
function upgraded() {
  const shop = erp(6)
  const { world, send, end } = shop
  for (let at = 0; at < 12; at++) {
    const number = granted(send({ op: 'sequence.reserve', ...about, database: at < 10 ? 7 : 8 }))
    end(number as { value: string; id: number }, true)
  }
  const check = { op: 'sequence.checkTable', database: 7 } as const
  const task = (granted(send(check)) as ResultOf<'sequence.checkTable'>).task!
  granted(send({ ...check, task, counts: task.spans.map(({ counter }) => Number(counter === task.counter)) }))
  granted(send({ op: 'sequence.declareLost', ...about, from: text(1), to: text(10), reason }))
  world.raise()
  world.failOver()
  const report = () => JSON.parse(granted(send({ op: 'sequence.attest', ...about })).report as string)
  return {
    ...shop,
    report,
    documented: (from: number, to: number, repair = true) =>
      send({ op: 'sequence.documented', ...about, ranges: [{ from: text(from), to: text(to) }], repair }),
    file: (state: 'exported' | 'accepted' | 'reopened', protocol = '') =>
      granted(
        send({ op: 'sequence.file', ...about, gaps: [report().gaps[0].id], state, protocol, code: '' }),
      ),
  }
}

t.test('a wrong hold and wrong gaps of level 6 are put right', async (t) => {
  const { world, send, draw, documented, report, gaps } = upgraded()
  t.equal(outcome(send({ op: 'sequence.reserve', ...about })), 'sequenceHeld')
  granted(send({ op: 'sequence.set', ...about, value: text(12), reason }))
  const results = [documented(3, 5, false), documented(3, 5), documented(3, 5)]
  t.strictSame(
    results.map((one) => granted(one).count),
    [0, 3, 0],
  )
  world.failOver()
  t.strictSame(gaps(), [
    [6, 10],
    [1, 2],
  ])
  t.equal(granted(documented(1, 99)).count, 7)
  for (const database of [7, 8]) granted(send({ op: 'sequence.acceptDatabase', database, reason }))
  world.failOver()
  t.strictSame(
    [report().confirmed, gaps(), world.ledger.numbers.troubledDatabases(world.wallMs)],
    [12, [], []],
  )
  t.equal(draw().value, text(13))
  t.strictSame([documented(5, 3), documented(1, 1e7)].map(outcome), ['invalid', 'invalid'])
})

t.test('a gap that the authority may know waits until it is reopened, and keeps its protocol', async (t) => {
  const { world, send, documented, report, file } = upgraded()
  granted(send({ op: 'sequence.set', ...about, value: text(12), reason }))
  file('exported')
  t.equal(granted(documented(1, 10)).count, 0)
  file('accepted', '135')
  t.equal(granted(documented(1, 10)).count, 0)
  file('reopened')
  t.strictSame(
    [documented(1, 4), documented(1, 4)].map((one) => granted(one).count),
    [4, 0],
  )
  world.failOver()
  t.match(report().gaps, [{ from: text(5), count: 6, filed: { state: 'reopened' } }])
  t.match(report().used, [{ from: text(1), count: 4, filed: { state: /^used$/, protocol: '135' } }])
})
