import t from 'tap'
import { Books } from './calendar-kit.ts'
import { granted, outcome, SCOPE } from './kit.ts'

const NEW_YEAR = '2027-01-01'
const IN_2027 = { ...SCOPE, period: '2027' }
const lateStarts = (books: Books) =>
  books.attention().map(({ lateStart }) => `${lateStart?.from}..${lateStart?.to}`)

t.test('a constant seed begins only the first period', async (t) => {
  for (const kind of ['gapless', 'fast'] as const) {
    for (const reset of ['year', 'month', 'day'] as const) {
      const books = new Books({ kind, reset })
      const drawn = ['2026-12-31', NEW_YEAR, NEW_YEAR, '2029-03-01'].map((day) =>
        books.on(day).draw('003046', { branch: '0101 ' }),
      )
      t.strictSame(drawn, ['003047', '000001', '000002', '000001'], `${kind} ${reset}`)
      t.strictSame(lateStarts(books), [])
    }
  }
})

t.test('so does one that an imported counter has ignored, even if it is no number', async (t) => {
  for (const seed of ['000900', '009000', '999999', '3046', '']) {
    const books = new Books()
    books.do('sequence.set', { value: '003046', spec: books.spec })
    t.strictSame([books.draw(seed), books.on(NEW_YEAR).draw(seed)], ['003047', '000001'], seed)
  }
})

t.test("a seed from the program's table counts unless it is the last period's end", async (t) => {
  for (const [seed, first, warned] of [
    ['000009', '000001', []],
    ['000000', '000001', []],
    ['000003', '000004', ['000001..000003']],
  ] as const) {
    const books = new Books()
    for (let last = '000000'; last < '000009';) last = books.draw(last)
    books.do('sequence.reserve')
    t.equal(books.on(NEW_YEAR).draw(seed), first)
    t.strictSame(lateStarts(books), warned)
  }
})

t.test('a named period and a new branch keep their seed, with a warning that can be dismissed', async (t) => {
  for (const place of [{ period: '2027' }, { branch: 'new' }]) {
    const books = new Books()
    books.draw('003046')
    t.equal(books.on(NEW_YEAR).draw('003046', place), '003047')
    t.equal(books.draw('000050', { branch: 'moved', period: '2027' }), '000051')
    t.strictSame(lateStarts(books.on('2027-01-02')), ['000001..003046'])
    books.do('sequence.configure', { dismissWarnings: true })
    t.strictSame(lateStarts(books.on('2027-01-03')), [])
  }
})

t.test('after a restore, a seed may be all that is left of the new counter', async (t) => {
  for (const [seed, first] of [
    ['000005', '000001'],
    ['000006', '000007'],
  ]) {
    const books = new Books()
    books.draw('000005')
    books.on('2027-01-05').restore()
    t.equal(outcome(books.do('sequence.reserve', { seedIfAbsent: seed })), 'sequenceHeld')
    granted(books.do('sequence.accept', { name: '' }))
    t.equal(books.draw(seed), first)
  }
})

t.test("ensureAtLeast with last year's number neither begins the year nor is refused", async (t) => {
  const books = new Books()
  const value = books.draw('003046')
  books.on(NEW_YEAR)
  for (const next of ['000001', '000002']) {
    t.equal(granted(books.do('sequence.ensureAtLeast', { value })).moved, false)
    t.equal(books.draw(value), next)
  }
  t.equal(outcome(books.do('sequence.ensureAtLeast', { value: '009000' })), 'jumpTooFar')
  t.equal(granted(books.do('sequence.ensureAtLeast', { value, scope: IN_2027 })).moved, true)
})

t.test('a year that level 6 began late is reported until its hole is a gap', async (t) => {
  const books = new Books({}, 6)
  books.draw('003046')
  t.equal(books.on(NEW_YEAR).draw('003046'), '003047')
  for (const [period, value] of [
    ['2026', '000500'],
    ['2027', '000020'],
  ])
    books.do('sequence.set', { value, scope: { ...SCOPE, branch: 'imported', period } })
  books.draw(undefined, { branch: 'imported' })
  books.world.raise()
  t.strictSame(lateStarts(books.on('2027-01-04')), ['000001..003046'])
  const lookup = () =>
    granted(
      books.world.query({
        op: 'sequence.lookup',
        namespace: 'erp',
        name: 'nf',
        scope: SCOPE,
        value: '000001',
      }),
    )
  t.equal(lookup().beganAt, '003047')
  const declare = (to: string, period = '2027') =>
    outcome(books.do('sequence.gap', { from: '000001', to, scope: { ...SCOPE, period } }))
  t.strictSame(
    [declare('003046', '2026'), declare('003047'), declare('003046'), declare('003046')],
    ['notFree', 'notFree', 'ok', 'notFree'],
  )
  t.strictSame([lateStarts(books.on('2027-01-05')), lookup().state], [[], 'gap'])
  t.strictSame([books.draw('003046'), books.on('2028-01-01').draw('003046')], ['003048', '000001'])
})

t.test('a spec that differs is reported until it agrees, is dismissed, or stays away', async (t) => {
  const ignored = (books: Books) =>
    books.attention().flatMap(({ ignoredSettings = [] }) => ignoredSettings.map(({ field }) => field))
  const ends: ((books: Books) => unknown)[] = [
    (books) => books.do('sequence.define', { spec: books.spec }),
    (books) => books.on('2027-01-08'),
    (books) => {
      books.do('sequence.configure', { dismissWarnings: true })
      books.on(NEW_YEAR).draw()
    },
  ]
  for (const end of ends) {
    const books = new Books({ prefix: 'INV/{year}/', utcOffsetMinutes: 60 })
    books.do('sequence.define', {
      spec: { ...books.spec, prefix: '', start: '003047', utcOffsetMinutes: -180 },
    })
    books.draw()
    t.strictSame(ignored(books.on('2026-12-31')), ['prefix', 'start', 'utcOffsetMinutes'])
    end(books)
    t.strictSame(ignored(books), [])
  }
  const plain = new Books({ prefix: '' })
  plain.do('sequence.define', { spec: { ...plain.spec, prefix: 'FT', utcOffsetMinutes: 60 } })
  plain.draw()
  t.strictSame(ignored(plain), [], 'the program has left these to the administrator')
})
