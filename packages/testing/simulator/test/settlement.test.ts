// The plan that puts numbers right, against a real ledger. Each refusal of a list has its innocent twin beside it.
import { applySettlement } from '@tranca/settlement'
import t from 'tap'
import { brief, Company, type Draw, SURE } from './settlement-kit.ts'

const LATEST = { latest: 'yes' }
const TABLE = { database: 7 }
const settled = (...done: string[]) => ({ done, left: [], asks: [] })
const refused = (cause: string) => ({ done: { length: 0 }, left: [new RegExp(`^${cause}$`)] })
const RELEASED = ['advance nf 10', 'used nf 6-10', 'release nf 10']

/** The backup has the invoices 1 to 5, and the ERP has 1 to 10. */
function afterRestore(
  draw: Draw = {},
  { before = (_: Company): unknown => 0, lost = (_: Company): unknown => 0 } = {},
) {
  const erp = new Company()
  erp.post('nf', 5, draw)
  before(erp)
  const restore = erp.backUpCluster()
  erp.post('nf', 5, draw)
  lost(erp)
  restore()
  erp.checkTables()
  return erp
}

/** The database has lost the invoices 6 to 8. */
function afterFailover() {
  const erp = new Company()
  erp.post('nf', 5, TABLE)
  const restore = erp.backUpDatabases()
  erp.post('nf', 3, TABLE)
  erp.checkTables()
  restore()
  erp.checkTables()
  return erp
}

t.test('nobody releases a held counter below a number that its database has', async (t) => {
  const erp = afterRestore(TABLE)
  const nf = { owner: 'u', name: 'nf', scope: { company: '01', branch: '' }, reason: 'restored' }
  const set = (value: string) => erp.send({ op: 'sequence.set', ...nf, value })
  t.throws(() => set('000008'), { code: 'backwards', detail: { stored: '000010' } })
  set('000010')
  t.equal(erp.post('nf', 1, TABLE), 11)
})

t.test('only a person releases a counter, and opens the namespaces', async (t) => {
  const erp = afterRestore(TABLE, { lost: (one) => one.post('cte', 3, TABLE) })
  t.equal(erp.post('cte', 1, TABLE), 'sequenceHeld')
  erp.checkTables()
  const done = ['advance cte 3', 'used cte 1-3', 'release cte 3', ...RELEASED]
  erp.reportCommitted()
  t.match(
    await erp.settle(),
    { done: { length: 0 }, asks: ['latest'] },
    'a client knows nothing of ended processes',
  )
  t.strictSame(await erp.settle(undefined, { latest: 'yes' }), {
    done,
    left: ['closed'],
    asks: ['nothingNew'],
  })
  t.strictSame([erp.post('nf', 1, TABLE), erp.post('cte', 1, TABLE)], [11, 4])
  t.strictSame([await erp.settle(undefined, SURE), await erp.settle()], [settled('open'), settled()])
  erp.connect('later')
  t.equal(erp.post('nf'), 1)
})

t.test('a table that may have gone back too releases nothing by itself', async (t) => {
  for (const sign of ['none', 'no later row', 'another server', 'a client']) {
    const erp = new Company()
    erp.post('nf', 5, TABLE)
    const restores = [erp.backUpCluster()]
    if (sign !== 'no later row') erp.post('nf', 1, TABLE)
    restores.push(erp.backUpDatabases())
    erp.post('nf', 3, TABLE)
    for (const restore of restores) restore()
    if (sign === 'another server') erp.timeline = '2'
    if (sign === 'a client') erp.reportCommitted()
    erp.checkTables()
    t.strictSame(await erp.settle(), { done: [], left: ['held nf', 'closed'], asks: ['latest'] }, sign)
    await erp.settle(erp.documents, { ...SURE, ...(sign !== 'a client' && { 'last:erp/nf/01': '9' }) })
    t.equal(erp.post('nf', 1, TABLE), 10)
  }
})

t.test('a cut or old list changes nothing', async (t) => {
  const erp = afterRestore(TABLE)
  const old = erp.documents.slice(0, 8)
  t.match(await erp.settle(old, SURE, { isComplete: false }), refused('lacksCommitted nf 9-10'))
  t.match(await erp.settle(old, { ...SURE, rows: '10' }, { isComplete: false }), refused('cut 10'))
  t.match(await erp.settle(old, SURE, { ageMs: 600_000 }), refused('madeBefore'))
  t.match(await erp.settle(old, SURE), refused('lacksCommitted nf 9-10'), 'also a copy with a new time')
  t.strictSame(
    (await erp.settle(erp.documents, { ...LATEST, rows: '10' }, { isComplete: false })).done,
    RELEASED,
  )
})

t.test('a list without a count releases a counter, and only a person makes gaps from it', async (t) => {
  const csv = { isComplete: false }
  const [whole, cut] = [afterRestore({}), afterRestore({})]
  for (const list of [csv, {}])
    t.match(
      await whole.settle(whole.documents, { complete: 'yes' }, list),
      refused('unproven'),
      'it may be restored too',
    )
  t.strictSame((await whole.settle(whole.documents, LATEST, csv)).done, RELEASED)
  const rows = cut.documents.slice(0, 8)
  const answers = { ...SURE, 'last:erp/nf/01': '10' }
  t.match(await cut.settle(rows, answers, csv), { ...refused('uncounted'), asks: ['absent'] })
  t.match(await cut.settle(rows, { ...answers, absent: 'no' }, csv), refused('uncounted'))
  t.ok((await cut.settle(rows, { ...answers, absent: 'yes' }, csv)).done.includes('gap nf 9-10'))
})

t.test('invoices that were zipped before the restore are a lower bound', async (t) => {
  const zip = { isInvoices: true, ageMs: 600_000 }
  const [whole, old] = [afterRestore({}), afterRestore({})]
  t.match(await whole.settle(whole.documents, { complete: 'yes' }, zip), refused('unproven'))
  t.strictSame((await whole.settle(whole.documents, LATEST, zip)).done, RELEASED)
  const answers = { ...SURE, 'last:erp/nf/01': '10' }
  const { done, left } = await old.settle(old.documents.slice(0, 8), { ...answers, absent: 'yes' }, zip)
  t.notMatch(done.join(), /gap/, 'the person has just named a later invoice')
  t.match(left.join(), /unknownUse nf 9-10/)
  t.equal(old.post('nf'), 11)
})

t.test('invoices that fit only the other way round need a second look', async (t) => {
  const zip = { isInvoices: true }
  const restored = () =>
    afterRestore({}, { before: (one) => one.post('cte', 2), lost: (one) => one.post('cte', 2) })
  const erp = restored()
  const swapped = erp.documents.map((one) => ({ ...one, sequence: one.sequence === 'nf' ? 'cte' : 'nf' }))
  t.match(await erp.settle(swapped, SURE, zip), { ...refused('swapped nf.*'), asks: ['ours'] })
  await erp.settle(erp.documents, SURE, zip)
  t.strictSame([erp.post('nf'), erp.post('cte')], [11, 5])

  const innocent = restored()
  const old = innocent.documents.filter(({ sequence, number }) => sequence === 'cte' || Number(number) < 5)
  await innocent.settle(old, { ...SURE, 'last:erp/nf/01': '10' }, zip)
  t.strictSame([innocent.post('nf'), innocent.post('cte')], [11, 5], 'the newest invoices are missing')

  const alike = restored()
  await alike.settle(swapped, { ...SURE, ours: 'yes', 'last:erp/nf/01': '10' }, zip)
  t.equal(alike.post('nf'), 11, 'a person has the last word')
})

t.test('a branch that the invoices lack needs its number, also if its table was counted', async (t) => {
  const other = { ...TABLE, company: '02' }
  const erp = afterRestore(TABLE, { before: (one) => one.post('nf', 2, other) })
  const invoices = erp.documents.filter(({ company }) => company !== '02')
  await erp.settle(invoices, SURE, { isInvoices: true })
  t.strictSame([erp.post('nf', 1, TABLE), erp.post('nf', 1, other)], [11, 'sequenceHeld'])
  await erp.settle(undefined, LATEST)
  t.equal(erp.post('nf', 1, other), 3, 'a branch without new invoices')
})

t.test('incomplete invoices release a counter, and make no gap', async (t) => {
  for (const how of [{}, TABLE]) {
    for (const count of [2, 8]) {
      const erp = afterRestore(how)
      const answers = { ...SURE, complete: 'no', 'last:erp/nf/01': '12' }
      const { done, left } = await erp.settle(erp.documents.slice(0, count), answers, { isInvoices: true })
      t.notMatch(done.join(), /gap|record/)
      t.match(left.join(), /unknownUse nf \d+-12/)
      t.equal(erp.post('nf', 1, how), 13)
    }
  }
})

t.test('a list from after the restore stays new when a table is checked later', async (t) => {
  for (const behindMs of [0, 86_400_000]) {
    const erp = new Company()
    erp.post('nf', 5, TABLE)
    const restore = erp.backUpCluster()
    erp.post('nf', 5, TABLE)
    erp.checkTables()
    restore(behindMs)
    erp.pass(60_000)
    erp.checkTables()
    const { done, left } = await erp.settle(erp.documents, SURE, { ageMs: 50_000 })
    t.strictSame([done.slice(0, RELEASED.length), left], [RELEASED, []])
    t.equal(erp.post('nf', 1, TABLE), 11)
  }
})

t.test('without a table, only a person knows that a list is new', async (t) => {
  const erp = afterRestore({})
  t.match(await erp.settle(erp.documents.slice(0, 8)), { ...refused('unproven'), asks: [/^latest$/] })
  t.match(await erp.settle(erp.documents.slice(0, 3), SURE), refused('lacksNewest nf 4-5'))
  t.strictSame(await erp.settle(erp.documents, SURE), settled(...RELEASED, 'open'))
  t.strictSame([await erp.settle(erp.documents), erp.post('nf')], [settled(), 11])
})

t.test(
  'a real loss of the newest documents becomes a gap, and a list from before it is not believed',
  async (t) => {
    const erp = afterFailover()
    t.match(await erp.settle(), { left: ['lost nf 6-8'] })
    t.match(await erp.settle(erp.commits), refused('unproven'))
    t.match(await erp.settle(erp.documents.slice(0, 4)), refused('lacksCommitted nf 5-5'))
    t.strictSame(await erp.settle(erp.documents), settled('gap nf 6-8'))
    t.match(await erp.settle(erp.commits), refused('unproven'))
    t.strictSame(await erp.settle(erp.commits.slice(0, 6), SURE), settled('used nf 6-6'), 'entered again')

    const later = afterFailover()
    later.post('nf', 1, TABLE)
    t.match(await later.settle(later.documents.slice(0, 5)), refused('lacksNewest nf 9-9'))
    t.strictSame(
      await later.settle(later.commits),
      settled('found nf 6-8'),
      'a later document shows that it is new',
    )
  },
)

t.test('a counter without a document in the list stays held until a person gives its number', async (t) => {
  for (const kind of ['gapless', 'fast'] as const) {
    const post = (one: Company) => one.post('nf', 2, { company: '02', kind })
    const erp = afterRestore({ kind }, { before: post, lost: post })
    const own = erp.documents.filter(({ company }) => company === '01')
    const answers = { ...SURE, ...LATEST, archived: 'yes', gone: 'yes' }
    t.strictSame((await erp.settle(own, answers)).left, ['held nf', 'closed'])
    t.strictSame([erp.post('nf', 1, { kind }), post(erp)], [11, 'sequenceHeld'])
    await erp.settle(undefined, { 'last:erp/nf/02': '4' })
    t.equal(post(erp), 6)
  }
})

t.test(
  "another company's list releases none of our counters, and is refused on an ordinary day",
  async (t) => {
    const [held, healthy] = [afterRestore(), new Company()]
    const other = held.documents.map((one) => ({ ...one, company: '02' }))
    await held.settle(other, SURE)
    t.equal(held.post('nf'), 'sequenceHeld')
    healthy.post('nf', 10)
    t.match(await healthy.settle(other, SURE), refused('neverIssued nf 1-10'))
  },
)

t.test('a canceled document whose row is in the table becomes a gap only if a person names it', async (t) => {
  const erp = new Company()
  erp.post('nf', 5, TABLE)
  erp.checkTables()
  const list = erp.documents.toSpliced(2, 1)
  t.match(await erp.settle(list, { ...SURE, gone: 'yes' }, { graceMs: 0 }), refused('lacksCommitted nf 3-3'))
  t.strictSame(await erp.settle(list, { 'gone:erp/nf/01': '3' }, { graceMs: 0 }), settled('gap nf 3-3'))
})

t.test('archived documents and periods become no gaps', async (t) => {
  const erp = afterRestore({ period: '2026' }, { before: (one) => one.post('nf', 4, { period: '2025' }) })
  const kept = erp.documents.filter(({ period, number }) => period === '2026' && number > '000002')
  t.strictSame(
    await erp.settle(kept, { ...SURE, 'last:erp/nf/01/2025': '4' }),
    settled('release nf 4', ...RELEASED, 'open'),
  )
  t.strictSame(await erp.settle(kept), settled())
})

t.test('one of two databases is refused, unless the other was a copy for tests', async (t) => {
  for (const isReal of [true, false]) {
    const erp = new Company()
    erp.post('nf', 3, TABLE)
    erp.post('nf', 2, { database: 8 })
    erp.checkTables()
    const own = erp.documents.slice(0, 3)
    t.match(await erp.settle(own, SURE), refused('lacksDatabase nf 4-5'))
    t.match(await erp.settle(erp.documents.slice(3), SURE), refused('lacksDatabase nf 1-3'))
    if (isReal) t.strictSame(await erp.settle(erp.documents), settled('acceptDatabase'))
    else
      t.strictSame(
        await erp.settle(own, { 'gone:erp/nf/01': '4..5' }),
        settled('gap nf 4-5', 'acceptDatabase'),
      )
  }
})

t.test('one wrong record moves no counter', async (t) => {
  const erp = afterRestore()
  const withOne = (change: object) =>
    erp.settle([...erp.documents, { ...erp.documents[0]!, ...change }], SURE)
  t.match(await withOne({ number: '999999' }), refused('farAhead nf 999999-999999'))
  t.match(await withOne({ company: '2' }), refused('lostZeros nf 1-1'))
  t.strictSame((await withOne({})).left, ['twice nf 1-1'])
  t.strictSame((await erp.settle()).left, ['differs nf'])
  t.strictSame([await erp.settle(erp.documents), await erp.settle()], [settled(), settled()])
})

t.test('a sequence that began after the backup gets its definition from the ERP', async (t) => {
  const fast = { kind: 'fast' } as const
  const erp = afterRestore(
    {},
    { lost: (one) => [one.post('cte', 3, fast), one.post('mdf', 2, { company: '' })] },
  )
  // The ERP does not count `mdf` by company, although its table has that column.
  const list = erp.documents.map((one) => ({ ...one, company: '01', number: String(Number(one.number)) }))
  t.strictSame(await erp.settle(list, SURE), settled(...RELEASED, 'expect cte 3', 'expect mdf 2', 'open'))
  t.strictSame(await erp.settle(list), settled())
  t.strictSame([erp.post('cte', 1, fast), erp.post('mdf', 1, { company: '' })], [4, 'sequenceHeld'])
  t.strictSame(
    await erp.settle(list, SURE),
    settled('advance mdf 2', 'used mdf 1-2', 'release mdf 2', 'open'),
  )
  t.equal(erp.post('mdf', 1, { company: '' }), 3)
})

t.test('two spellings of a sequence that began after the backup give no plan', async (t) => {
  const erp = afterRestore({}, { lost: (one) => one.post('ação', 4) })
  const withLastAs = (sequence: string) =>
    erp.documents.map((one) => (one === erp.documents.at(-1) ? { ...one, sequence } : one))
  for (const options of [{}, { name: 'ação' }]) {
    await t.rejects(erp.plan(withLastAs('ação'.normalize('NFD')), SURE, options), {
      name: 'ReconcileError',
      problem: 'accents',
    })
    await t.rejects(erp.plan(withLastAs('Ação'), SURE, options), {
      name: 'ReconcileError',
      problem: 'spellings',
    })
  }
  const two = afterRestore(
    {},
    { lost: (one) => [one.post('cte', 3), one.post('CTE', 2, { seedIfAbsent: '0' })] },
  )
  t.strictSame(
    await two.settle(two.documents, SURE),
    settled(...RELEASED, 'expect cte 3', 'expect CTE 2', 'open'),
    'two sequences that both begin at 1',
  )
})

t.test('a counter without documents takes a number from a person, and never a smaller one', async (t) => {
  const erp = afterRestore({ kind: 'fast' })
  t.match(await erp.settle(undefined, { 'last:erp/nf/01': 'yes' }), refused('badAnswer'))
  t.strictSame(brief((await erp.plan(undefined, { 'last:erp/nf/01': '2' })).plan.steps), ['release nf 5'])
  await erp.settle(undefined, { 'last:erp/nf/01': '5000' })
  t.equal(erp.post('nf', 1, { kind: 'fast' }), 5001)
})

t.test(
  'a number that was open in a change of server returns only if a person knows that nothing is lost',
  async (t) => {
    for (const [hasLoss, answers, step] of [
      [false, {}, 'gapDoubt'],
      [false, { nothingLost: 'yes' }, 'free'],
      [true, { nothingLost: 'yes' }, 'gapDoubt'],
    ] as const) {
      const erp = hasLoss ? afterFailover() : new Company()
      erp.post('nf', 1, TABLE)
      erp.checkTables()
      const open = erp.reserve('nf', TABLE)
      erp.timeline = '2'
      erp.checkTables()
      open.end('sequence.rollback')
      t.match(await erp.settle(erp.documents, answers), { done: [step], left: { length: 0 } })
    }
  },
)

t.test('a document that was sent waits for the answer of its receiver', async (t) => {
  const erp = new Company()
  erp.post('nf')
  const sent = erp.reserve('nf')
  sent.end('sequence.depart', { document: 'key' })
  t.strictSame(await erp.settle(), settled(), 'its program is at work')
  erp.pass(3_600_000)
  t.strictSame(await erp.settle(erp.documents, SURE), {
    done: [],
    left: ['sent nf 2'],
    asks: [`accepted:${sent.id}`],
  })
  t.strictSame(await erp.settle(undefined, { [`accepted:${sent.id}`]: 'no' }), settled('gapDoubt nf 2'))
})

t.test('the report of a late client ends while the counter works', async (t) => {
  const erp = afterRestore(TABLE)
  erp.send({ op: 'sequence.accept', owner: 'u', name: '', reason: 'too early' })
  erp.reportCommitted()
  erp.post('nf', 2, TABLE)
  t.strictSame(await erp.settle(erp.documents), settled('used nf 6-10', 'endClaim nf 10'))
})

t.test('only what was shown is applied', async (t) => {
  const erp = new Company()
  erp.post('nf', 5, TABLE)
  const restore = erp.backUpCluster()
  erp.post('nf', 5, TABLE)
  // No program has checked its table yet, so nothing shows that the list lacks the last two invoices.
  restore()
  const shown = await erp.plan(erp.documents.slice(0, 8), { ...SURE, ...LATEST })
  t.ok(brief(shown.plan.steps).includes('release nf 8'))
  erp.reportCommitted()
  t.strictSame((await applySettlement(erp.clerk, shown, { owner: 'clerk' })).done, [])
  t.equal(erp.post('nf', 1, TABLE), 'sequenceHeld')

  const busy = afterFailover()
  const plan = await busy.plan(busy.documents)
  busy.post('nf', 5, TABLE)
  t.strictSame(brief((await applySettlement(busy.clerk, plan, { owner: 'clerk' })).done), [
    'gap nf 6-8',
    'record nf',
  ])
})

t.test('while a database and its copy both answer, the list of one makes no gaps', async (t) => {
  const erp = new Company()
  erp.post('nf', 3, TABLE)
  const useCopy = erp.backUpDatabases()
  erp.post('nf', 1, TABLE)
  const useOriginal = erp.backUpDatabases()
  const lists = [useCopy, useOriginal].map((use, at) => {
    use()
    erp.connect()
    erp.timeline = String(2 - at)
    erp.post('nf', 1, TABLE)
    erp.checkTables()
    return erp.documents
  })
  t.match(await erp.settle(lists[1], { ...SURE, gone: 'yes' }), refused('lacksDatabase nf 5-5'))
  t.match(await erp.settle(lists.flat(), SURE, { files: 2 }), refused('overlaps nf 1-3'))
  t.strictSame(await erp.settle(lists.flat(), { ...SURE, copied: 'yes' }, { files: 2 }), {
    done: ['found nf 5-5'],
    left: ['twoTables'],
    asks: [],
  })
})

t.test('a backdated document counts, although its period is said to be archived', async (t) => {
  const backdate = (one: Company) => one.post('nf', 2, { period: '2025' })
  const erp = afterRestore({ period: '2026' }, { before: backdate, lost: backdate })
  await erp.settle(erp.documents, SURE, { since: '2026' })
  t.equal(backdate(erp), 6)
})

t.test('a person sees which companies are known, and gets the query if one is missing', async (t) => {
  const erp = afterRestore(TABLE, { lost: (one) => one.post('nf', 2, { company: '02' }) })
  const { plan } = await erp.plan(undefined, LATEST)
  t.match(plan.questions.slice(-1), [
    { id: 'nothingNew', about: { length: 1, 0: { scope: { company: '01' } } } },
  ])
  t.equal(
    (await erp.plan(undefined, { ...LATEST, nothingNew: 'no' })).plan.needs?.query,
    "SELECT 'nf' AS sequence, company, number FROM nf",
  )
})

const ALWAYS_YES = { ...SURE, gone: 'yes', archived: 'yes', ours: 'yes', 'empty:late': 'yes' }

t.test('no yes lifts the proof of a table that a list is old, but naming the numbers does', async (t) => {
  for (const isReleased of [false, true]) {
    const post = (one: Company) => one.post('rec', 2)
    const erp = afterRestore(TABLE, { before: post, lost: post })
    if (isReleased) await erp.settle(undefined, LATEST)
    const old = erp.documents.slice(0, 10)
    for (const answers of [{}, ALWAYS_YES, { ...ALWAYS_YES, 'gone:erp/nf/01': 'yes' }])
      t.match(await erp.settle(old, answers), { ...refused('lacksCommitted nf 9-10'), asks: { length: 0 } })
    t.equal(erp.post('rec'), 'sequenceHeld')
    const list = erp.documents.filter(({ number }) => number < '000009')
    t.match(
      await erp.settle(list, { ...ALWAYS_YES, 'gone:erp/nf/01': '10' }),
      refused('lacksCommitted nf 9-9'),
    )
    const { done, left } = await erp.settle(list, { ...SURE, 'gone:erp/nf/01': '9, 10' })
    t.strictSame([done.filter((step) => step.startsWith('gap')), left], [['gap nf 9-10'], []])
    t.strictSame([erp.post('nf', 1, TABLE), erp.post('rec')], [11, 5])
  }
})

t.test('a counter with rows from after the backup is neither empty nor archived', async (t) => {
  for (const isReleased of [false, true]) {
    const erp = afterRestore(TABLE, { lost: (one) => one.post('late', 2, TABLE) })
    erp.post('late', 1, TABLE)
    erp.checkTables()
    if (isReleased) await erp.settle(undefined, LATEST)
    t.match(await erp.settle(erp.documents.slice(0, 10), ALWAYS_YES), refused('lacksCommitted late 1-2'))
  }
})

t.test(
  'a sequence that has lost all documents is settled by a list without it, or without any row',
  async (t) => {
    for (const hasRows of [true, false]) {
      const erp = new Company()
      erp.post('nf', 2, TABLE)
      const restore = erp.backUpDatabases()
      erp.post('neo', 5, TABLE)
      erp.checkTables()
      restore()
      erp.checkTables()
      const list = hasRows ? erp.documents : []
      t.strictSame(await erp.settle(list, SURE), { done: [], left: ['lost neo 1-5'], asks: ['empty:neo'] })
      t.strictSame((await erp.settle(list, { ...SURE, 'empty:neo': 'no' })).left, ['lost neo 1-5'])
      t.strictSame(await erp.settle(list, { ...SURE, 'empty:neo': 'yes' }), settled('gap neo 1-5'))
      t.strictSame(await erp.settle(list), settled())
    }
  },
)

t.test('a held sequence that never had a document takes the number 0', async (t) => {
  const erp = afterRestore()
  t.equal(erp.post('neo'), 'sequenceHeld')
  t.strictSame((await erp.settle(erp.documents, SURE)).left, ['heldNew neo', 'closed'])
  t.strictSame(await erp.settle(erp.documents, { ...SURE, 'last:erp/neo/01': '0' }), settled('open'))
  t.equal(erp.post('neo'), 1)
})

t.test('a database goes back with the sequences that use no table', async (t) => {
  for (const isListed of [true, false]) {
    const erp = new Company()
    const work = () => [erp.post('nf', 2, TABLE), erp.post('rec', 3), erp.post('ord', 1, { kind: 'fast' })]
    work()
    const restore = erp.backUpDatabases()
    work()
    erp.checkTables()
    restore()
    erp.checkTables()
    t.strictSame((await erp.plan()).plan.needs?.names, ['nf', 'rec'])
    if (isListed) {
      t.match(await erp.settle(erp.documents), refused('lostToo rec 4-6'))
      t.strictSame(await erp.settle(erp.documents, { gone: 'yes' }), settled('gap nf 3-4', 'gap rec 4-6'))
    } else {
      const { after } = await applySettlement(erp.clerk, await erp.plan(erp.documents.slice(0, 2)), {
        owner: 'clerk',
      })
      t.strictSame(brief(after.notes)[0], 'mayHaveLost rec')
    }
  }
})

t.test('a new sequence with missing numbers waits for its definition, unless it may skip', async (t) => {
  for (const kind of ['gapless', 'fast'] as const) {
    const erp = afterRestore({}, { lost: (one) => one.post('neo', 12, { kind }) })
    const list = erp.documents.filter(({ sequence, number }) => sequence === 'nf' || number > '000005')
    t.strictSame(await erp.settle(list, SURE), {
      done: RELEASED,
      left: ['holes neo 12', 'undefined neo', 'closed'],
      asks: ['skips:neo'],
    })
    if (kind === 'fast')
      t.strictSame(await erp.settle(list, { ...SURE, 'skips:neo': 'yes' }), settled('expect neo 12', 'open'))
    else {
      t.equal(erp.post('neo'), 'sequenceHeld')
      t.strictSame(
        await erp.settle(list, SURE),
        settled('advance neo 12', 'used neo 6-12', 'gap neo 1-5', 'release neo 12', 'open'),
      )
    }
    t.strictSame([await erp.settle(list), erp.post('neo', 1, { kind })], [settled(), 13])
  }
})

t.test('a new sequence does not continue below the report of a client', async (t) => {
  const erp = afterRestore(TABLE, { lost: (one) => one.post('neo', 11, TABLE) })
  erp.reportCommitted()
  t.strictSame(await erp.settle(erp.documents.slice(0, -3), SURE), {
    done: RELEASED,
    left: ['reported neo 11', 'undefined neo', 'closed'],
    asks: [],
  })
  t.strictSame(await erp.settle(erp.documents, SURE), settled('expect neo 11', 'open'))
  t.equal(erp.post('neo', 1, TABLE), 12)
})

t.test('the query names all that one run needs, whatever the last list had', async (t) => {
  const erp = new Company()
  const names = ['fat', 'late', 'nf']
  for (const database of [7, 8]) for (const name of names) erp.post(name, 1, { database })
  erp.checkTables()
  for (const name of names) {
    const { plan } = await erp.plan(erp.documents.filter(({ sequence }) => sequence === name))
    t.strictSame(plan.needs?.names, names)
  }
  t.strictSame(await erp.settle(erp.documents), settled('acceptDatabase'))
})

t.test('a list counts as the daily proof, and a second run records nothing', async (t) => {
  const erp = new Company()
  const steps = async () => brief((await erp.plan(erp.documents)).plan.steps)
  erp.post('nf')
  await erp.settle(erp.documents)
  erp.post('nf')
  t.strictSame([[...erp.ledger.numbers.neverReconciled()], await steps()], [[], []])
  erp.pass(86_400_000)
  t.strictSame(await steps(), ['record nf'])
})

t.test('a question spells its counter as the texts do', async (t) => {
  const { plan } = await afterRestore({ period: '2026' }).plan()
  t.strictSame(
    plan.questions.map(({ id }) => id),
    ['last:erp/nf/01/2026'],
  )
})

t.test(
  'a name that a spreadsheet has changed keeps its row, and a row without a name is an error',
  async (t) => {
    for (const options of [{}, { name: 'nf' }]) {
      for (const sequence of ['Nf', 'nf.', 'ｎｆ', '']) {
        const erp = afterRestore()
        const last = erp.documents.pop()!
        const rows = [...erp.documents, { ...last, sequence }, { ...last, sequence: '', number: '' }]
        const result = erp.settle(rows, SURE, options)
        if (sequence === '') await t.rejects(result, { message: /sequence/ })
        else t.strictSame(await result, settled(...RELEASED, 'open'))
      }
    }
    const erp = new Company()
    for (const name of ['nf', 'NF']) erp.post(name)
    t.strictSame(await erp.settle(erp.documents), settled(), 'two real sequences stay apart')
  },
)

t.test('a counter that an emergency has stopped stays open, until a person sets it', async (t) => {
  const erp = new Company()
  const about = { name: 'nf', scope: { company: '01', branch: '' } }
  erp.post('nf', 2)
  erp.send({ op: 'sequence.emergencyUse', ...about, last: '1234567', used: [], unused: [] })
  t.equal(erp.post('nf'), 'unsettled')
  const open = { done: [], left: ['unsettled nf 1234567'], asks: [] }
  t.strictSame(await erp.settle(), open)
  t.strictSame(await erp.settle(erp.documents), open)
  erp.send({ op: 'sequence.set', owner: 'clerk', ...about, value: '000002', reason: 'from the ERP' })
  t.strictSame(await erp.settle(), settled())
})
