import t from 'tap'
import { Books } from './calendar-kit.ts'
import { granted, SCOPE } from './kit.ts'

const FIRST = { value: '000001', from: '000001', to: '000001' }
const dayOf = (wallMs: number) => new Date(wallMs - 3 * 3_600_000).toISOString().slice(0, 10)
const dates = (books: Books) =>
  books.gaps().map(({ from, to, wallMs }) => `${Number(from)}..${Number(to)} ${dayOf(wallMs)}`)

type Verb = 'rollback' | 'depart' | 'confirm' | 'gap' | 'declareLost' | 'ensureAtLeast' | 'undo'
type Step = Verb | 'restore' | 'jump' | 'raise'

/** What happens to the number 1 on 31 December, and then on 12 January. The number 2 is confirmed. */
const ways: readonly (readonly [Verb, ...Step[]])[] = [
  ['rollback', 'gap'],
  ['rollback', 'ensureAtLeast'],
  ['rollback', 'restore'],
  ['rollback', 'jump', 'undo', 'gap'],
  ['rollback', 'raise', 'gap'],
  ['rollback', 'raise', 'restore'],
  ['depart', 'gap'],
  ['depart', 'rollback', 'gap'],
  ['confirm', 'declareLost'],
]

t.test('a gap keeps the date of its hole, and stays overdue until it is filed', async (t) => {
  for (const reset of ['never', 'year'] as const) {
    for (const [first, ...later] of ways) {
      const books = new Books({ reset }, later.includes('raise') ? 6 : undefined)
      const scope = { ...SCOPE, period: reset === 'year' ? '2026' : '' }
      const take = (step: Step) => {
        if (step === 'restore') books.restore()
        else if (step === 'raise') books.world.raise()
        else if (step === 'jump') granted(books.do('sequence.set', { scope, value: '000009' }))
        else granted(books.do(`sequence.${step}`, { ...FIRST, scope, document: '', evidence: 'rejected' }))
      }
      books.do('sequence.reserve', { spec: books.spec })
      books.do('sequence.configure', { mustFile: true })
      books.draw()
      take(first)
      books.on('2027-01-12')
      for (const step of later) take(step)
      if (later.includes('restore')) granted(books.do('sequence.set', { scope, value: '000002' }))
      const { id, recordedMs = 0 } = books.gaps()[0]!
      const overdue = ['exported', 'filed', 'reopened'].map((state) => {
        granted(books.do('sequence.file', { gaps: [id], state, protocol: '', code: '' }))
        return books.world.ledger.numbers.unfiledGaps(books.world.wallMs).overdue
      })
      t.strictSame(
        [dates(books), dayOf(recordedMs), overdue],
        [['1..1 2026-12-31'], '2027-01-12', [1, 0, 1]],
        `${reset}: ${first}, ${later}`,
      )
    }
  }
})

t.test('lost numbers of two years make two records, whose parts keep their dates', async (t) => {
  const books = new Books({ reset: 'never' })
  for (const day of ['2026-12-31', '2026-12-31', '2026-12-31', '2027-01-02']) books.on(day).draw()
  t.equal(
    granted(books.on('2027-02-03').do('sequence.declareLost', { from: '000001', to: '000004' })).count,
    4,
  )
  books.do('sequence.documented', { ranges: [{ from: '000002', to: '000002' }], repair: true })
  t.strictSame(dates(books.on('2027-02-04')).sort(), [
    '1..1 2026-12-31',
    '3..3 2026-12-31',
    '4..4 2027-01-02',
  ])
})

t.test('what is left out in January is not dated in December', async (t) => {
  const books = new Books({ reset: 'never' })
  books.do('sequence.reserve', { spec: books.spec })
  books.do('sequence.rollback', FIRST)
  books.on('2027-01-12').do('sequence.reserve')
  books.draw()
  books.do('sequence.rollback', FIRST)
  books.do('sequence.gap', FIRST)
  books.on('2027-02-01').do('sequence.set', { value: '000005' })
  t.strictSame(dates(books), ['1..1 2027-01-12', '3..5 2027-02-01'])
})

t.test('a number in doubt does not change the date of a lost document', async (t) => {
  const books = new Books({ reset: 'never' })
  books.draw()
  books.on('2027-01-02').do('sequence.reserve')
  books.do('sequence.depart', { value: '000002', document: 'transactionLost' })
  books.on('2027-01-03').do('sequence.declareLost', FIRST)
  t.strictSame(dates(books), ['1..1 2026-12-31'])
})

t.test('the numbers that a restore has lost are never dated after their backup', async (t) => {
  for (const [level, restores, day] of [
    [undefined, 1, '2026-12-31'],
    [undefined, 2, '2026-12-31'],
    [9, 1, '2027-01-12'],
  ] as const) {
    const books = new Books({ reset: 'never' }, level)
    books.draw()
    for (let count = 0; count < restores; count += 1) books.restore(Date.parse('2027-01-12T15:00Z') + count)
    granted(books.on('2027-01-13').do('sequence.ensureAtLeast', { value: '000003' }))
    t.strictSame(dates(books), [`2..3 ${day}`], `level ${level}, ${restores} restores`)
  }
  const books = new Books({ reset: 'never' }, 9)
  books.draw()
  books.restore(Date.parse('2027-01-12T15:00Z'))
  books.on('2027-01-13').world.raise()
  granted(books.do('sequence.set', { value: '000003' }))
  t.strictSame(dates(books), ['2..3 2026-12-31'], 'a backup from before the upgrade')
})
