import { readFileSync } from 'node:fs'
import { mistakeTexts } from '@tranca/client/internal'
import t from 'tap'
import { complaintOf } from '../src/erp/careless/acts.ts'
import { pages, withDifferences } from '../src/erp/careless/differences-page.ts'

t.test('the documentation shows the known differences: npm run generate', async (t) => {
  for (const page of pages) {
    const text = readFileSync(page.url, 'utf8')
    t.equal(text, withDifferences(text, page))
  }
})

t.test('a case is broken by a text that is not the generated one', async (t) => {
  const complaintFor = (message: string) =>
    complaintOf(
      'nested',
      { client: 'java', engine: 'postgresql' },
      { error: 'nestedTransaction', message },
      { rows: 0 },
    )
  t.equal(complaintFor(mistakeTexts.nestedTransaction.text), undefined)
  t.match(complaintFor('nested'), 'a text that the other clients do not have')
})

t.test(
  'a case is broken by another error, other rows, another state or a late task that succeeds',
  async (t) => {
    const setting = { client: 'python', engine: 'postgresql' } as const
    const [answer, found] = [
      { error: 'failed', late: 'driver' },
      { rows: 0, states: ['free'] },
    ]
    t.equal(complaintOf('lateStatement', setting, answer, found), undefined)
    t.match(complaintOf('lateStatement', setting, { ...answer, error: 'driver' }, found), '"error":"driver"')
    t.match(complaintOf('lateStatement', setting, answer, { ...found, rows: 1 }), '"rows":1')
    t.match(complaintOf('lateStatement', setting, answer, { ...found, states: ['confirmed'] }), '"confirmed"')
    t.match(complaintOf('lateStatement', setting, { error: 'failed' }, found), 'expected')
  },
)

t.test(
  'only a draw that reads the table may fail at SERIALIZABLE, and its numbers must return',
  async (t) => {
    const setting = { client: 'python', engine: 'postgresql', level: 'SERIALIZABLE' } as const
    const answer = { error: 'driver', message: 'could not serialize access due to read/write dependencies' }
    const found = { rows: 0, states: ['free', 'free', 'free'] }
    t.equal(complaintOf('manyPassOver', setting, answer, found), undefined)
    t.match(complaintOf('many', setting, answer, found), 'expected')
    t.match(complaintOf('manyPassOver', { ...setting, level: 'REPEATABLE READ' }, answer, found), 'expected')
    t.match(complaintOf('manyPassOver', setting, { ...answer, message: 'timeout' }, found), 'expected')
    t.match(complaintOf('manyPassOver', setting, answer, { ...found, rows: 1 }), 'expected')
    t.match(
      complaintOf('manyPassOver', setting, answer, { ...found, states: ['free', 'inDoubt'] }),
      'expected',
    )
  },
)
