// Tests how a number sequence is recovered after the restore of a backup that is older than the sequence. The cluster
// then knows nothing of the sequence, and learns its used numbers only from the ERP's list of documents.
import type { NumberState } from '@tranca/client'
import t from 'tap'
import { Company, type Document, SURE } from './settlement-kit.ts'

const CONTINUES = { done: ['expect neo 10', 'open'], left: [], asks: [] }
const HAS_HOLES = { done: [], left: ['holes neo 10', 'undefined neo', 'closed'], asks: ['skips:neo'] }

/**
 * Simulates a company that backs up its cluster, issues the numbers 1 to 10 of a new sequence `neo`, and restores the
 * backup. Returns the company, and the ERP's list of those ten documents, all in invoice series 1.
 */
function afterRestore(): { erp: Company; list: Document[] } {
  const erp = new Company()
  const restore = erp.backUpCluster()
  erp.post('neo', 10)
  restore()
  return { erp, list: erp.documents.map((one) => ({ ...one, series: '1' })) }
}

const ofSeriesTwo = (list: readonly Document[]): Document[] =>
  ['000301', '000302', '000303'].map((number) => ({ ...list[0]!, number, series: '2' }))

t.test('only the chosen series counts, and two series need a choice', async (t) => {
  const { erp, list } = afterRestore()
  const mixed = [...list, ...ofSeriesTwo(list)]
  await t.rejects(erp.plan(mixed, SURE), /series '1' and '2'/)
  await t.rejects(erp.plan(mixed, SURE, { series: '3' }), /none of the 13 documents/)
  await t.rejects(erp.plan(erp.documents, SURE, { series: '1' }), /needs documents with a series/)
  t.strictSame(await erp.settle(mixed, SURE, { name: 'neo', series: '001' }), CONTINUES)
  t.equal(erp.post('neo'), 11)
})

t.test('without a restore, the series of an unknown sequence refuse nothing', async (t) => {
  const { list } = afterRestore()
  t.strictSame((await new Company().settle([...list, ...ofSeriesTwo(list)])).left, ['unknownSequence neo'])
})

t.test('a repeated number does not hide a missing one', async (t) => {
  const { erp, list } = afterRestore()
  t.strictSame(await erp.settle(list.with(6, list[5]!), SURE), HAS_HOLES)
})

t.test('a number without a document counts for the last number, and waits for its gap', async (t) => {
  for (const taxState of ['voided', 'rejected', 'unanswered'] satisfies NumberState[]) {
    const { erp, list } = afterRestore()
    const last = { ...list[9]!, taxState }
    t.strictSame(await erp.settle(list.with(9, last), SURE), HAS_HOLES, taxState)
    t.strictSame(await erp.settle([last, ...list], SURE), CONTINUES, `${taxState}, and then a document`)
  }
})

t.test('the holes begin at `from`, and a list that ends at `to` releases nothing', async (t) => {
  const { erp, list } = afterRestore()
  t.strictSame(await erp.settle(list.slice(0, 5), SURE, { to: '5' }), {
    done: [],
    left: ['undefined neo', 'closed'],
    asks: [],
  })
  t.strictSame(await erp.settle(list.slice(5), SURE, { from: '5' }), HAS_HOLES)
  t.strictSame(await erp.settle(list.slice(5), SURE, { from: '6' }), CONTINUES)
})
