// Ordinary work that looks like a loss, and the real loss that follows it.
import type { ResultOf } from '@tranca/protocol'
import t from 'tap'
import { GAPLESS, granted, outcome, SCOPE } from './kit.ts'
import { check, DATABASE, DAY_MS, open, type Table } from './table-kit.ts'

/** A table with ten documents that were checked. */
function begin(spec: object = GAPLESS, level?: number) {
  const kit = open(spec, level)
  const { world, a, post } = kit
  const table: Table = new Set()
  check(a, table)
  post(table, 10)
  world.pass(100)
  check(a, table)
  world.pass(100)
  const troubles = (laterMs = 0) => world.ledger.numbers.troubledDatabases(world.wallMs + laterMs)
  return { ...kit, table, troubles }
}

t.test('a table that is created again serves the programs of both ids', async (t) => {
  const { world, a, b, draw, settle, post, view, missing, table, troubles } = begin()
  const [anew, database] = [new Set<string>(), DATABASE + 1]
  for (let turn = 0; turn < 4; turn++) {
    check(b, anew, { database, ...(turn === 0 && { start: 'samePlace' }) })
    post(anew, 1, database)
    post(anew)
    world.pass(100)
    check(a, anew)
    world.pass(100)
    world.failOver()
  }
  const { second, aheadMs, twinMs, emptied } = view()
  t.strictSame(
    [view().database, missing(), second, aheadMs, twinMs],
    [database, [], undefined, undefined, undefined],
  )
  t.strictSame(
    emptied?.numbers.map(({ from, to }) => [from, to]),
    [['000001', '000010']],
  )
  t.strictSame(troubles(DAY_MS), [])

  const number = draw()
  a.do({ op: 'owner.release', owner: 'u' } as never)
  const page = granted(
    world.query({ op: 'sequence.inDoubt', namespace: 'erp', prefix: '', limit: 9, database }),
  )
  t.strictSame(
    (page as unknown as ResultOf<'sequence.inDoubt'>).numbers.map((one) => one.database),
    [database],
  )
  t.equal(
    settle('rollback', number, { database }, b).held,
    undefined,
    'the new program settles for the old one',
  )

  const backup = new Set(anew)
  post(anew, 2)
  check(b, anew, { database })
  check(b, backup, { database })
  t.strictSame(missing(), ['000019..000020'], 'a later loss')
  check(b, table)
  t.strictSame(missing(), ['000011..000020'], 'a backup from before the migration')
})

for (const keepsMarks of [false, true]) {
  t.test(`tests that delete the rows lose no document (marks stay: ${keepsMarks})`, async (t) => {
    const { world, a, draw, settle, post, view, missing, table } = begin()
    for (let turn = 0; turn < 3; turn++) {
      post(table, 2)
      const confirmedLate = draw()
      for (const row of table) if (!keepsMarks || !row.startsWith('#')) table.delete(row)
      world.pass(100)
      check(a, table)
      settle('confirm', confirmedLate)
      check(a, table)
      t.strictSame([missing(), view().emptied?.checkedBy.client], [[], 'a'])
    }
  })
}

t.test('a restore that first empties the table still shows its loss', async (t) => {
  const { a, post, view, missing, table } = begin()
  const dump = [...table]
  post(table, 2)
  table.clear()
  check(a, table)
  for (const row of dump) table.add(row)
  check(a, table)
  t.strictSame([missing(), view().emptied], [['000011..000012'], undefined])
})

const moves = {
  'another server': [{}, { timeline: '2' }],
  'another address': [{ address: 'old' }, { address: 'new' }],
  'another catalog': [{ catalog: 'old' }, { catalog: 'new' }],
} as const
for (const [name, [before, after]] of Object.entries(moves)) {
  t.test(`a worker that stays behind after a move to ${name} does no harm`, async (t) => {
    const { world, a, b, draw, settle, post, view, missing, table, troubles } = begin()
    const moved = new Set(table)
    const work = () => check(b, table, before)
    work()
    // A physical copy is refused while its original answers.
    const onWait = 'address' in after ? () => undefined : work
    t.equal(check(a, moved, { ...after, start: 'samePlace', onWait }), 'checked')
    for (let turn = 0; turn < 3; turn++) {
      post(moved, 5)
      work()
      check(a, moved, after)
      work()
      t.strictSame([missing(), view().other?.numbers], [[], []])
    }
    t.strictSame([view().checkedBy?.client, view().other?.checkedBy.client], ['a', 'b'])
    const number = draw()
    a.do({ op: 'owner.release', owner: 'u' } as never)
    t.equal(work(), 'unread', 'the old table decides nothing')
    t.equal(settle('rollback', number, { database: DATABASE }).held, undefined)
    a.do({ op: 'session.close' } as never)
    world.failOver()
    work()
    t.strictSame([missing(), view().other?.numbers], [[], []])
    b.do({ op: 'session.close' } as never)
    t.strictSame(troubles(), [])
  })
}

for (const part of ['address', 'catalog']) {
  for (const how of ['starts', 'runs']) {
    t.test(`a program ${how} on a backup at another ${part}`, async (t) => {
      const { world, a, b, post, view, missing, table } = begin()
      const backup = new Set(table)
      post(table, 10)
      check(a, table, { [part]: 'old' })
      world.pass(100)
      const lost = ['000011..000020']
      if (how === 'runs') {
        check(b, backup, { [part]: 'new' })
        t.strictSame(missing(), [], 'the first table may still answer')
        a.do({ op: 'session.close' } as never)
      }
      check(b, backup, { [part]: 'new', ...(how === 'starts' && { start: 'samePlace' }) })
      t.strictSame([missing(), view().twinMs], [lost, undefined])
      b.do({ op: 'session.close' } as never)
      t.strictSame(missing(), lost, 'also after the program has ended')
      check(world.open('c'), table, { [part]: 'old', start: 'samePlace' })
      t.strictSame(missing(), [], 'the whole table ends the alarm')
    })
  }
}

for (const [name, [before, after]] of Object.entries(moves)) {
  t.test(`after a move to ${name} and a short job, the old table shows no loss`, async (t) => {
    const { world, a, b, post, view, missing, table } = begin()
    check(b, table, before)
    const moved = new Set(table)
    check(a, moved, { ...after, start: 'samePlace' })
    post(moved, 8)
    a.do({ op: 'session.close' } as never)
    world.pass(100)
    check(b, table, before)
    t.strictSame([missing(), view().other?.numbers], [[], []], 'a scheduler has stayed behind')
    b.do({ op: 'session.close' } as never)
    const restarted = world.open('c')
    check(restarted, table, { ...before, start: 'samePlace' })
    restarted.do({ op: 'session.close' } as never)
    t.strictSame(missing(), [], 'it starts there again')
  })
}

t.test('if the old catalog gets a document, only a person can call the others lost', async (t) => {
  const { world, a, b, post, view, missing, table } = begin()
  check(a, table, { catalog: 'old' })
  const moved = new Set(table)
  check(b, moved, { catalog: 'new', start: 'samePlace' })
  post(moved, 8)
  check(b, moved, { catalog: 'new' })
  b.do({ op: 'session.close' } as never)
  post(table)
  check(a, table, { catalog: 'old' })
  world.failOver()
  const numbers = view().other?.numbers.map(({ from, to }) => `${from}..${to}`)
  t.strictSame([missing(), numbers, view().twinMs !== undefined], [[], ['000011..000018'], true])

  const lost = { name: 'nf', scope: SCOPE, from: '000011', to: '000018', reason: 'the new database is gone' }
  granted(a.do({ op: 'sequence.declareLost', owner: 'u', ...lost }))
  t.strictSame([view().other, view().twinMs], [undefined, undefined])
  check(a, table, { catalog: 'old' })
  const backup = new Set(table)
  post(table)
  check(a, table, { catalog: 'old' })
  check(a, backup, { catalog: 'old' })
  t.strictSame(missing(), ['000020..000020'], 'a later loss is named as usual')
})

t.test('a document that stays behind in the old catalog is not called lost', async (t) => {
  for (const isFirstCheckCounted of [true, false]) {
    const { world, a, b, post, view, missing, table } = begin()
    const moved = new Set(table)
    check(a, table, { catalog: 'old' })
    if (isFirstCheckCounted) for (const row of table) moved.add(row)
    check(b, moved, { catalog: 'new' })
    post(moved, 3)
    b.do({ op: 'session.close' } as never)
    post(table)
    if (!isFirstCheckCounted) check(a, table, { catalog: 'old' })
    post(moved)
    check(world.open('c'), moved, { catalog: 'new' })
    a.do({ op: 'session.close' } as never)
    t.strictSame([missing(), view().other?.numbers.map(({ from }) => from)], [[], ['000014']])
  }
})

t.test('a job in a new catalog may end before its first check counts', async (t) => {
  const { world, a, b, post, view, missing, table } = begin()
  const moved = new Set(table)
  const work = () => check(b, table, { catalog: 'old' })
  work()
  check(a, moved, { catalog: 'new' })
  post(moved, 8)
  a.do({ op: 'session.close' } as never)
  b.do({ op: 'session.close' } as never)
  check(world.open('c'), table, { catalog: 'old', start: 'samePlace' })
  t.strictSame([missing(), view().other?.checkedBy.client], [[], 'a'])
})

t.test('a physical copy is refused, even if it lacks no number', async (t) => {
  const { a, b, table } = begin()
  const work = () => check(a, table, { timeline: '73/00000001' })
  const copy = new Set(table)
  work()
  t.equal(check(b, copy, { timeline: '73/00000002', start: 'samePlace', onWait: work }), 'copy')
})

t.test('a return to the old server is a loss from its first document on', async (t) => {
  const { a, b, post, view, missing, table } = begin()
  const moved = new Set(table)
  post(moved, 2)
  check(a, moved, { timeline: '2' })
  check(b, table)
  post(table)
  check(b, table)
  t.strictSame([missing(), view().other], [['000011..000012'], undefined])
  post(moved)
  check(a, moved, { timeline: '2' })
  t.strictSame(
    [missing(), view().other?.numbers.map(({ from }) => from)],
    [[], ['000013']],
    'both get documents',
  )
})

t.test('a program that misses its own document shows the loss at once', async (t) => {
  const { a, b, post, missing, table } = begin()
  const moved = new Set(table)
  post(moved, 2)
  check(b, moved, { timeline: '2' })
  check(a, table)
  t.strictSame(missing(), ['000011..000012'])
})

for (const writes of [false, true]) {
  t.test(`a server that lags loses nothing (it gets documents too: ${writes})`, async (t) => {
    const { a, b, post, missing, table, troubles } = begin()
    check(b, table, { timeline: '2' })
    check(a, table)
    const lagging = new Set(table)
    post(table, 3)
    check(a, table)
    if (writes) post(lagging)
    check(b, lagging, { timeline: '2' })
    t.strictSame(missing(), [])
    check(b, new Set([...table, ...lagging]), { timeline: '2' })
    t.strictSame(troubles(), [])
  })
}

t.test('a loss ends when its rows are there again, also one that level 6 has reported', async (t) => {
  const { world, a, post, missing, table, troubles } = begin(GAPLESS, 6)
  const late: Table = new Set()
  post(late, 3)
  check(a, table)
  world.raise()
  check(a, table)
  t.strictSame(missing(), ['000011..000013'])
  check(a, new Set([...table, ...late]))
  t.strictSame(troubles(), [])
})

t.test('a backup from before the upgrade is a loss, and no emptied table', async (t) => {
  const { world, a, post, missing, table } = begin(GAPLESS, 6)
  const backup = new Set(table)
  world.raise()
  post(table, 2)
  check(a, table)
  check(a, backup)
  t.strictSame(missing(), ['000011..000012'])
})

t.test('the collation neither makes a loss nor hides one', async (t) => {
  const { a, post, missing } = open({ ...GAPLESS, digits: 'soma1', start: '9999AA' })
  const [table, danish] = [new Set<string>(), { sortKey: (row: string) => row.replace(/AA$/, 'Å') }]
  check(a, table, danish)
  post(table, 3)
  post(new Set())
  check(a, table, danish)
  t.strictSame(missing(), ['9999AD..9999AD'])
})

t.test('a number that its holder has not committed returns after a switchover', async (t) => {
  const { world, a, b, draw, settle, table } = begin()
  const [reported, unknown] = [draw(), draw()]
  a.do({ op: 'sequence.checkTable', database: DATABASE, uncommitted: [reported.id!] })
  a.do({ op: 'session.close' } as never)
  world.failOver()
  check(b, table, { timeline: '2' })
  t.strictSame(
    [reported, unknown].map((one) => settle('rollback', one, { database: DATABASE }, b).held),
    [undefined, true],
  )
})

t.test('checks that fail are reported until one finishes', async (t) => {
  const { world, a, post, view, table, troubles } = begin()
  const attempt = (more = {}) => a.do({ op: 'sequence.checkTable', database: DATABASE, ...more })
  post(table)
  for (let count = 0; count < 5; count++) attempt()
  t.strictSame(troubles(), [], 'programs that start together')
  world.pass(10_000)
  attempt()
  t.strictSame(view().unchecked, { client: 'a', failure: '-' })
  attempt({ failure: 'permission denied' })
  attempt()
  t.equal(view().unchecked?.failure, 'permission denied')
  for (let count = 0; count < 7; count++) check(a, table, { keepsMarks: true })
  t.strictSame([view().unchecked, view().keepsMarks], [undefined, true])
  for (let count = 0; count < 2; count++) check(a, table)
  t.strictSame(troubles(), [])
})

t.test('a check that only reads finds an older file', async (t) => {
  const { a, post, missing } = open()
  const [file, options] = [new Set<string>(), { readsOnly: true, start: 'samePlace' } as const]
  post(file, 3)
  const backup = new Set(file)
  post(file, 2)
  t.strictSame([check(a, file, options), missing(), file.size], ['checked', [], 5])
  check(a, backup, options)
  t.strictSame(missing(), ['000004..000005'])
  check(a, file, options)
  t.strictSame(missing(), [])
})

for (const isInterrupted of [false, true]) {
  t.test(`a mark of another history is a loss only after an interruption (${isInterrupted})`, async (t) => {
    const { world, a, post, view, table } = begin()
    world.ledger.applyDuty({ op: 'marks.begun', key: 'secret', nonce: 'aa' })
    post(new Set(), 1, DATABASE + 1)
    check(a, table)
    const { counter, value } = view().mark!
    table.add(`${counter} ${String(Number(value) + 500).padStart(15, '0')}`)
    world.pass(isInterrupted ? 60_000 : 1_000)
    check(a, table)
    t.equal(outcome(a.reserve('u', 'nf')), isInterrupted ? 'sequenceHeld' : 'ok')
    t.equal(view().foreignMarkMs === undefined, isInterrupted)
  })
}

for (const catalog of ['erp', 'branch']) {
  t.test(`a backup of an emptied table gets a new id, in the catalog ${catalog}`, async (t) => {
    const { world, a, b, post, missing, table } = begin()
    table.clear()
    check(a, table, { catalog: 'erp' })
    const backup = new Set(table)
    world.pass(100)
    post(table, 2)
    check(a, table, { catalog: 'erp' })
    check(b, backup, { database: DATABASE + 1, start: 'samePlace', catalog })
    t.strictSame(missing(), catalog === 'erp' ? ['000011..000012'] : [])
  })
}

t.test('a program that only starts finds a loss of numbers with letters', async (t) => {
  const { b, post, missing, table } = begin({ ...GAPLESS, digits: 'soma1', start: '9999AA' })
  post(new Set(), 20)
  check(b, table, { start: 'samePlace' })
  t.strictSame(missing(), ['9999AK..9999B3'])
})

t.test('a new table is reported until the doubts of the dropped one are settled', async (t) => {
  const { world, a, draw, settle, post, troubles } = begin()
  const number = draw()
  a.do({ op: 'owner.release', owner: 'u' } as never)
  world.pass(100)
  post(new Set(), 1, DATABASE + 1)
  a.do({ op: 'sequence.acceptDatabase', database: DATABASE + 1, reason: 'new table' })
  t.equal(troubles(DAY_MS)[0]?.second?.waiting[0]?.from, number.value)
  settle('rollback', number, { evidence: 'on no document' })
  t.strictSame(troubles(), [])
})
