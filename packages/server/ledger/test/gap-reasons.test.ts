import t from 'tap'
import { Books } from './calendar-kit.ts'
import { granted } from './kit.ts'

const sentences = [
  'settled by a reconciliation',
  'settled by a reconciliation: why',
  'numbers of the old system',
]
const codes = ['settledByComparison', 'settledByComparison: why', 'numbers of the old system']

function withGaps(level?: number): Books {
  const books = new Books({ reset: 'never' }, level)
  books.draw()
  for (const [at, reason] of sentences.entries())
    granted(books.do('sequence.set', { value: `00000${at + 2}`, reason }))
  books.restore()
  granted(books.do('sequence.set', { value: '000009', reason: sentences[0] }))
  return books
}

const reasonsOf = (books: Books) => books.gaps().map(({ reason }) => reason.replace(/\d+/, 'N'))
const coded = [...codes, 'restoredFromIndex: N: settledByComparison']

t.test('the sentences of an earlier library are stored as codes', async (t) => {
  t.strictSame(reasonsOf(withGaps()), coded)
})

t.test('level 9 stores sentences, and the next level converts them', async (t) => {
  const books = withGaps(9)
  t.strictSame(reasonsOf(books), [...sentences, 'restored from index N: settled by a reconciliation'])
  books.world.raise()
  t.strictSame(reasonsOf(books.on('2027-01-02')), coded)
})
