// Tests that each missing number is named and offered for a declaration, and that no number on a document is.
import { reconcile } from '@tranca/client'
import t from 'tap'
import { brief, type Company, SURE } from './settlement-kit.ts'
import {
  ABOUT,
  company,
  confirmed,
  declare,
  free,
  gapRecords,
  inDoubt,
  inGap,
  proof,
  rows,
  span,
  valueOfNumber,
} from './settlement-rows.ts'

/** Returns each gap that is still to be declared, with the reason for which the cluster withholds it. */
const offered = (erp: Company) => {
  const { gaps, stranded = [] } = erp.send({ op: 'sequence.gaps', namespace: 'erp', name: 'nf' })
  return [...gaps.filter(({ filing }) => filing === undefined), ...stranded]
    .map((gap) => `${span(gap)} ${gap.withheld ?? ('kind' in gap ? gap.kind : 'free')}`)
    .sort()
}
const jump = (erp: Company, to: number) =>
  erp.send({
    op: 'sequence.set',
    ...ABOUT,
    value: valueOfNumber(to),
    reason: 'largest number in the old system',
  })
const exportAll = (erp: Company) => () =>
  erp.send({ op: 'sequence.file', ...ABOUT, gaps: gapRecords(erp).map(({ id }) => id), state: 'exported' })
const WITHHELD = { code: 'invalid', detail: { expectation: { code: 'declarableGap' } } }

t.test('an invoice from contingency keeps its number from any state, and stays a difference', async (t) => {
  const list = '1-2 3:contingency'
  for (const [name, prepare] of Object.entries({ confirmed, free, inDoubt, open: inGap() })) {
    const erp = company(prepare)
    const also = { free: ['free 3'], open: ['inGap 3'] }[name] ?? []
    t.strictSame(await proof(erp, list), [...also, 'contingency 3'], name)
    t.strictSame((await erp.settle(rows(list), SURE, { graceMs: 0 })).left, ['contingency nf 3-3'], name)
    t.strictSame([offered(erp), await proof(erp, list), await proof(erp, '1-3')], [[], ['contingency 3'], []])
    t.equal(erp.post('nf'), 4)
  }
  const erp = company(confirmed)
  await erp.settle(rows(list))
  declare(erp, 3, 3)
  t.strictSame(offered(erp), ['3 document'], 'a gap that a person makes of it is withheld')
})

t.test('a plan names each number that it skips, and a complete list makes it a gap to declare', async (t) => {
  const list = rows('1-2 4 5:voided:P1 7')
  const prepare = () =>
    company((erp) => {
      const third = erp.reserve('nf')
      erp.post('nf')
      third.end('sequence.rollback')
    })
  const { plan } = await prepare().plan(list, { ours: 'yes' })
  t.strictSame(
    [plan.steps, brief(plan.questions[0]!.about)],
    [[], ['noDocument nf 3-3', 'noDocument nf 6-6']],
  )
  t.strictSame((await prepare().settle(list, { ours: 'yes', complete: 'no' })).done, [
    'raise nf 7',
    'voidedAccepted nf 5-5',
    'used nf 7-7',
  ])
  const erp = prepare()
  t.strictSame((await erp.settle(list, { ours: 'yes', ...SURE })).done.slice(-2), [
    'gap nf 3-3',
    'gap nf 6-6',
  ])
  t.strictSame([offered(erp), erp.post('nf')], [['3 declared', '6 declared'], 8])
  for (let changes = 1; changes < 8; changes += 1) {
    const cut = company(() => {})
    const settle = () => cut.settle(rows('1-2 4:voided:P1 6'), { ours: 'yes', ...SURE })
    cut.changesLeft = changes
    await settle().catch((error: Error) => t.equal(error.message, 'interrupted'))
    cut.changesLeft = Number.POSITIVE_INFINITY
    await settle()
    t.strictSame(offered(cut), ['3 declared', '5 declared'], `interrupted after ${changes}`)
  }
})

t.test('a document in a jump is a difference, and withholds only its own gap', async (t) => {
  for (const state of ['document', 'signed', 'offline']) {
    const erp = company((one) => jump(one, 5))
    erp.post('nf', 2)
    declare(erp, 6, 6)
    const list = `1-2 4-5:${state} 7`
    t.strictSame(await proof(erp, list), ['inGap 4-5'], state)
    t.strictSame(offered(erp), ['3-5 document', '6 declared'])
    t.throws(exportAll(erp), WITHHELD)
    t.strictSame((await erp.settle(rows(list))).done, ['used nf 4-5'])
    t.strictSame([offered(erp), await proof(erp, list)], [['3 unknown', '6 declared'], []])
    t.strictSame((await erp.settle(rows(list), SURE)).done, ['gap nf 3-3'])
  }
})

t.test(
  'a jump is withheld until a complete list lacks its numbers, and keeps its unanswered invoices',
  async (t) => {
    for (const mustFile of [undefined, true]) {
      const erp = company((one) => jump(one, 6))
      erp.post('nf')
      if (mustFile) erp.send({ op: 'sequence.configure', name: 'nf', mustFile })
      t.strictSame(offered(erp), ['3-6 unknown'])
      const { done, left } = await erp.settle(rows('1-2 3:unanswered 4:rejected 7'), SURE)
      t.strictSame([done, left], [['gap nf 4-6'], ['unknownUse nf 3-3']])
      t.strictSame(offered(erp), ['3 unknown', '4-6 declared'])
    }
  },
)

t.test('a gap is withheld until its numbers are compared again, and not for other differences', async (t) => {
  const erp = company(inGap())
  erp.post('nf', 3)
  t.strictSame([await proof(erp, '1 4-6 6'), offered(erp)], [['twice 6', 'lost 2'], ['3 declared']])
  await proof(erp, '1-6')
  await reconcile(erp.clerk, 'nf', () => rows('5-6'), { range: 'listed' })
  t.strictSame(offered(erp), ['3 document'], 'the list of another month')
  await proof(erp, '1-2 4-6')
  t.doesNotThrow(exportAll(erp))
  await erp.settle(rows('1-6'))
  t.throws(exportAll(erp), WITHHELD, 'an exported gap is not exported again')
})

t.test('a free number that no document will get is withheld if one has it already', async (t) => {
  const erp = company(() => {})
  const third = erp.reserve('nf')
  erp.post('nf')
  third.end('sequence.rollback')
  erp.pass(8 * 86_400_000)
  t.strictSame(offered(erp), ['3 free'])
  await reconcile(erp.clerk, 'nf', () => rows('1-4'))
  t.strictSame(offered(erp), ['3 document'])
})

t.test('invoice files that lack a number still take their own out of a gap', async (t) => {
  const erp = company((one) => jump(one, 4))
  erp.post('nf', 2)
  t.strictSame((await erp.settle(rows('1-4 6'), {}, { isInvoices: true })).done, ['used nf 3-4'])
})

t.test('a sequence without declarations may have documents in a jump, and offers no gap', async (t) => {
  const erp = company((one) => jump(one, 5))
  erp.send({ op: 'sequence.configure', name: 'nf', mustFile: false })
  t.strictSame([await proof(erp, '1-2 4-5'), offered(erp)], [[], ['3-5 exempt']])
})

t.test(
  'no gap is offered while its counter is held, and one of the restore has the date of the backup',
  async (t) => {
    const erp = company(inGap())
    free(erp)
    const restore = erp.backUpCluster()
    erp.pass(20 * 86_400_000)
    restore()
    t.strictSame(offered(erp), ['3 held', '4 held'])
    t.throws(exportAll(erp), WITHHELD)
    await erp.settle(rows('1-2 5 7'), SURE)
    t.strictSame(offered(erp), ['3 declared', '4 declared', '6 declared'])
    const days = gapRecords(erp).map(({ wallMs }) => new Date(wallMs).toISOString().slice(0, 10))
    t.strictSame(new Set(days), new Set(['2026-11-21']))
    t.doesNotThrow(() => {
      const ids = gapRecords(erp).flatMap(({ id, filing }) => (filing ? [] : id))
      erp.send({ op: 'sequence.file', ...ABOUT, gaps: ids, state: 'exported' })
    })
  },
)
