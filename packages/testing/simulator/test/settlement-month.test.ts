// Tests a list of the ERP's documents that covers only one month, and so only some of a counter's numbers. The list is
// used in the daily comparison with the counter (reconciliation), and to correct the counter after the restore of a
// backup (settlement).
import { type DocumentNumber, type ReconcileOptions, reconcile } from '@tranca/client'
import { applySettlement } from '@tranca/settlement'
import t from 'tap'
import { brief, Company, SURE } from './settlement-kit.ts'

const LISTED = { range: 'listed' } as const
const INVOICES = { isInvoices: true, mayBePart: true }
const REPORT = { mayBePart: true }

function company(database?: number): Company {
  const erp = new Company()
  erp.post('nf', 30, database === undefined ? {} : { database })
  erp.checkTables()
  return erp
}

const month = (erp: Company, from: number, to: number, lost?: number) =>
  erp.documents.slice(from - 1, to).filter(({ number }) => Number(number) !== lost)

function prove(erp: Company, rows: readonly DocumentNumber[], options: ReconcileOptions = {}) {
  erp.pass(20_000)
  return reconcile(erp.clerk, 'nf', () => rows, { graceMs: 0, ...options })
}

const alarms = (erp: Company) =>
  erp.send({ op: 'sequence.reconciliations', namespace: 'erp' }).reconciliations.map((one) => one.differences)

await t.test('without a choice, the numbers at both ends are still reported', async (t) => {
  const erp = company()
  const offered: string[][] = []
  const range: ReconcileOptions['range'] = async (parts) => {
    offered.push(brief(parts))
    return 'all'
  }
  for (const [from, to, lost] of [
    [1, 30, 0],
    [1, 10, 20],
    [21, 30, 20],
    [11, 20, 20],
  ] as const) {
    t.equal((await prove(erp, month(erp, from, to), { range })).parts, undefined)
    t.strictSame(alarms(erp), [lost])
  }
  t.strictSame(offered, [
    ['listed 1-10', 'afterList 11-30'],
    ['listed 21-30', 'beforeList 1-20'],
    ['listed 11-20', 'beforeList 1-10', 'afterList 21-30'],
  ])
  await t.rejects(prove(erp, erp.documents, { range: 'month' as 'all' }), /range.*month/)
})

await t.test('a month ends only the alarm about its own range', async (t) => {
  const erp = company()
  t.match(await prove(erp, month(erp, 11, 20, 15), LISTED), { differences: [{ from: '000015' }] })
  t.match(await prove(erp, month(erp, 21, 30), LISTED), { isClean: true, hasEarlierDifferences: true })
  t.strictSame(alarms(erp), [1])
  t.match(await prove(erp, month(erp, 11, 20), LISTED), { isClean: true, hasEarlierDifferences: false })
  t.strictSame(alarms(erp), [0])
  t.match(await prove(erp, month(erp, 12, 20), { ...LISTED, from: '11' }), {
    differences: [{ from: '000011' }],
  })
})

await t.test(
  "last month's voided number is reported, but neither extends the range nor is stored",
  async (t) => {
    const erp = company()
    const rows = [{ ...erp.documents[6]!, taxState: 'voided' as const }, ...month(erp, 11, 20)]
    const { differences } = await prove(erp, rows, LISTED)
    t.strictSame([differences.map(({ kind }) => kind), alarms(erp)], [['voided'], [0]])
  },
)

await t.test('each branch has its own range, which may cross periods', async (t) => {
  const erp = new Company()
  for (const period of ['2024', '2025', '2026']) erp.post('nf', 5, { period })
  erp.post('nf', 5, { period: '2026', company: '02' })
  const rows = [...month(erp, 8, 13, 5), ...month(erp, 17, 18)]
  const { differences, parts } = await prove(erp, rows, LISTED)
  t.match(differences, [{ kind: 'lost', scope: { period: '2025' }, from: '000005' }])
  t.equal(differences.length, 1)
  t.strictSame(brief(parts!.filter(({ code }) => code === 'notListed')), ['notListed 1-5'])
  t.strictSame(alarms(erp), [1, 0])
})

await t.test('a repair gives back no number outside the range', async (t) => {
  const erp = company()
  erp.reserve('nf').end('sequence.depart', { document: 'transactionLost' })
  t.strictSame((await prove(erp, month(erp, 21, 30), { ...LISTED, repair: true })).doubts, [])
  t.match((await prove(erp, erp.documents, { repair: true })).doubts, [{ isRepaired: true }])
})

await t.test('a settlement asks about files that end early, and never about a query', async (t) => {
  for (const erp of [company(), company(1)]) {
    const asked = async (...given: Parameters<Company['plan']>) =>
      (await erp.plan(...given)).plan.questions.some(({ id }) => id === 'range')
    t.notOk(await asked(month(erp, 11, 20)))
    for (const kind of [INVOICES, REPORT]) {
      t.notOk(await asked(month(erp, 21, 30), {}, kind))
      const { plan } = await erp.plan(month(erp, 11, 20), {}, kind)
      t.match(plan, { isListWrong: false, questions: [{ id: 'range' }] })
      t.strictSame(brief(plan.questions[0]!.about), [
        'listed nf 11-20',
        'beforeList nf 1-10',
        'afterList nf 21-30',
      ])
      t.notSame((await erp.settle(month(erp, 11, 20), { range: 'no' }, kind)).left, [])
      t.strictSame(await erp.settle(month(erp, 11, 20), { range: 'yes' }, kind), {
        done: [],
        left: [],
        asks: [],
      })
    }
  }
})

await t.test('a settlement makes gaps only within the range', async (t) => {
  const erp = company()
  const sure = { gone: 'yes', complete: 'yes' }
  t.strictSame((await erp.settle(month(erp, 11, 20, 15), { ...sure, range: 'yes' }, REPORT)).done, [
    'gap nf 15-15',
  ])
  t.strictSame((await erp.settle(month(erp, 22, 24), sure, { from: '21', to: '25', graceMs: 0 })).done, [
    'gap nf 21-21',
    'gap nf 25-25',
  ])
})

await t.test('a settlement forgets differences outside the range only on request', async (t) => {
  const erp = company()
  const settle = (more = {}) => erp.settle(month(erp, 11, 20), { range: 'yes', ...more }, INVOICES)
  await prove(erp, month(erp, 11, 20, 15), LISTED)
  t.strictSame([(await settle()).left, alarms(erp)], [[], [0]])
  await prove(erp, month(erp, 11, 20))
  t.strictSame([(await settle()).left, alarms(erp)], [['differs nf'], [20]])
  t.strictSame([(await settle({ forget: 'yes' })).left, alarms(erp)], [[], [0]])
})

await t.test('a settlement says that the gaps of a restore may be older than their date', async (t) => {
  const erp = new Company()
  erp.post('nf', 5)
  const restore = erp.backUpCluster()
  erp.post('nf', 5)
  restore()
  const shown = await erp.plan(month(erp, 1, 10, 7), SURE)
  const { after } = await applySettlement(erp.clerk, shown, { owner: 'clerk' })
  for (const { notes } of [shown.plan, after]) t.strictSame(brief(notes), [])
})

await t.test('a gap without a restore gets no such note', async (t) => {
  const erp = company()
  erp.reserve('nf').end('sequence.rollback')
  const typed = { ...erp.documents[0]!, number: '000031' }
  await prove(erp, [...erp.documents, typed], { repair: true })
  const unsent = { ...typed, taxState: 'unanswered' }
  const { plan } = await erp.plan([...erp.documents, unsent], SURE)
  t.strictSame([brief(plan.steps)[0], plan.notes], ['gap nf 31-31', []])
})

await t.test('after a restore, a month neither releases a counter nor makes gaps around it', async (t) => {
  for (const kind of [INVOICES, REPORT]) {
    const erp = new Company()
    erp.post('nf', 5)
    const restore = erp.backUpCluster()
    erp.post('nf', 25)
    restore()
    const answers = { range: 'yes', complete: 'yes', nothingNew: 'yes' }
    t.match(await erp.settle(month(erp, 11, 20), answers, kind), { left: ['unproven'], asks: ['latest'] })
    t.type(erp.post('nf'), 'string', 'the counter is still held')
    const { done, left } = await erp.settle(month(erp, 11, 20), { ...answers, 'last:erp/nf/01': '30' }, kind)
    t.strictSame(done, ['advance nf 30', 'used nf 11-20', 'release nf 30', 'open'])
    t.strictSame(left, ['unknownUse nf 6-30'])
    t.equal(erp.post('nf'), 31)
  }
})
