// Tests how an invoice number's state at the tax authority, such as voided or rejected, affects three procedures: the
// daily comparison of a counter with the ERP's documents (`reconcile`), the same with the option `repair`, and the
// correction of a counter after the restore of a backup (settlement).
import { RefusedError, reconcile } from '@tranca/client'
import type { Requester } from '@tranca/client/internal'
import t from 'tap'
import { Company, SURE } from './settlement-kit.ts'
import {
  ABOUT,
  company,
  confirmed,
  declare,
  free,
  gaps,
  inDoubt,
  inGap,
  proof,
  rows,
  span,
} from './settlement-rows.ts'

const withoutAdministrator = (erp: Company): Requester => ({
  namespace: 'erp',
  request: (request, options) =>
    request.op === 'sequence.declareLost'
      ? Promise.reject(new RefusedError(request.op, 'denied', {}))
      : erp.clerk.request(request, options),
})

t.test('a voided number becomes an accepted gap from any state, also after an interruption', async (t) => {
  const list = '1-2 3:voided:P1'
  const ways = {
    repair: (erp: Company) => proof(erp, list, true),
    settle: (erp: Company) => erp.settle(rows(list), { ours: 'yes' }),
  }
  const cases = {
    ...{ confirmed, free, inDoubt, above: () => {} },
    ...{ open: inGap(), exported: inGap('exported'), filed: inGap('filed'), used: inGap('used') },
  }
  for (const [name, prepare] of Object.entries(cases)) {
    for (const [way, run] of Object.entries(ways)) {
      const results = new Set<string>()
      for (let changes = 0; changes < 5; changes += 1) {
        const erp = company(prepare)
        const before = gaps(erp)
        const found = await proof(erp, list)
        const isUnchanged = gaps(erp).join() === before.join()
        erp.changesLeft = changes
        await run(erp).catch((error: Error) => results.add(error.message))
        erp.changesLeft = Number.POSITIVE_INFINITY
        await run(erp)
        results.add([found, isUnchanged, gaps(erp), await proof(erp, list), erp.post('nf')].join('|'))
      }
      // The comparison with the ERP's documents reports the voided invoice number 3 as a difference, unless the cluster
      // has already recorded that number as a gap in the numbering.
      const found = ['open', 'exported', 'filed'].includes(name) ? '' : 'voided 3'
      t.strictSame([...results], ['interrupted', `${found}|true|3 accepted P1||4`], `${name}, ${way}`)
    }
  }
})

t.test('a reserved number that is voided is not issued again after its rollback', async (t) => {
  const erp = company(() => {})
  const reserved = erp.reserve('nf')
  t.strictSame(await proof(erp, '1-2 3:voided:P1', true), ['voided 3'])
  reserved.end('sequence.rollback')
  t.equal(erp.post('nf'), 4)
  t.strictSame(await proof(erp, '1-2 3:voided:P1 4', true), ['voided 3 repaired'])
})

t.test('a voiding without a protocol is a filed gap, until a list brings the protocol', async (t) => {
  const erp = company(free)
  t.strictSame(await proof(erp, '1-2 3:voided', true), ['voided 3 repaired'])
  t.strictSame([gaps(erp), await proof(erp, '1-2 3:voided')], [['3 filed'], []])
  await proof(erp, '1-2 3:voided 3:voided:P1 3:rejected', true)
  t.strictSame(gaps(erp), ['3 accepted P1'])
})

t.test('a gap that is voided only in part is split', async (t) => {
  const list = '1-2 4:voided:P1 6-7:voided:P2 8'
  for (const [states, rest] of [
    [[], 'open'],
    [['filed'], 'reopened'],
  ] as const) {
    const erp = company((one) => one.post('nf', 6))
    declare(erp, 3, 6, ...states)
    const before = gaps(erp)
    t.strictSame(await proof(erp, list, true, withoutAdministrator(erp)), ['voided 6-7'])
    t.strictSame(gaps(erp), before, 'a client changes nothing')
    t.strictSame(await proof(erp, list, true), ['voided 4 repaired', 'voided 6-7 repaired'])
    t.strictSame(gaps(erp), [`3 ${rest}`, '4 accepted P1', `5 ${rest}`, '6 accepted P2', '7 accepted P2'])
  }
})

t.test('only a person lets a counter jump to a voided range further ahead', async (t) => {
  const erp = company(() => {})
  const list = '1-2 5-6:voided:P1'
  t.strictSame(await proof(erp, list, true), ['voided 5-6'])
  t.strictSame((await erp.settle(rows(list))).asks, ['ours', 'complete'])
  await erp.settle(rows(list), { ours: 'yes', complete: 'yes' })
  t.strictSame([gaps(erp), erp.post('nf')], [['3-4 open', '5-6 accepted P1'], 7])
})

t.test('a fast sequence only moves past its voided numbers', async (t) => {
  const erp = new Company()
  const list = '1 2:voided:P1 3:rejected 4:voided:P2'
  erp.post('nf', 3, { kind: 'fast' })
  t.strictSame(await proof(erp, list, true), ['voided 4 repaired'])
  t.strictSame([await proof(erp, list), erp.post('nf', 1, { kind: 'fast' })], [[], 5])
})

t.test('what a repair finds for the other states', async (t) => {
  const table: [(erp: Company) => unknown, ...string[]][] = [
    // Each row begins with a function that puts invoice number 3 into some state in the cluster. The four strings are
    // the differences that `reconcile` must report if the ERP lists that invoice as rejected, unanswered, offline or
    // signed.
    [confirmed, 'rejected 3', 'unanswered 3', '', ''],
    [free, '', 'unanswered 3', 'free 3 repaired', 'free 3 repaired'],
    [inGap(), '', '', 'inGap 3 repaired', ''],
    [inGap('filed', 'accepted'), '', '', 'inGap 3', ''],
    [inGap('used'), 'rejected 3', 'unanswered 3', '', ''],
    [() => {}, 'neverIssued 3', 'neverIssued 3', 'neverIssued 3', 'neverIssued 3'],
  ]
  for (const [prepare, ...wanted] of table) {
    const found: string[] = []
    for (const state of ['rejected', 'unanswered', 'offline', 'signed'])
      found.push((await proof(company(prepare), `1-2 3:${state}`, true)).join())
    t.strictSame(found, wanted)
  }
})

t.test(
  'only a document or an offline invoice takes a gap back, and a signed one also ends a doubt',
  async (t) => {
    for (const state of ['document', 'signed', 'offline', 'unanswered', 'rejected']) {
      const list = `1-2 3:${state}`
      const erp = company(inGap())
      await erp.settle(rows(list), SURE)
      t.strictSame(gaps(erp), state === 'document' || state === 'offline' ? [] : ['3 open'], state)
      const doubting = company(inDoubt)
      await proof(doubting, list, true)
      t.equal(
        doubting.send({ op: 'sequence.lookup', namespace: 'erp', ...ABOUT, value: '000003' }).state,
        state === 'unanswered' || state === 'rejected' ? 'inDoubt' : 'confirmed',
      )
    }
  },
)

t.test(
  'a settlement leaves a confirmed rejected invoice to a person, and corrects a false use',
  async (t) => {
    const list = rows('1-2 3:rejected')
    const erp = company(confirmed)
    erp.pass(60_000)
    for (const _ of ['first', 'second']) t.strictSame((await erp.settle(list)).left, ['rejected nf 3-3'])
    declare(erp, 3, 3)
    t.strictSame((await erp.settle(list)).left, [])
    t.strictSame((await company(inGap('used')).settle(list, SURE)).done, ['gap nf 3-3'])
    t.strictSame((await company(free).settle(list, SURE)).done, [])
    t.strictSame((await company(free).settle(rows('1-2 3:unanswered'), SURE)).done, ['gapFree nf 3-3'])
  },
)

t.test('after a restore, every state counts for the last number', async (t) => {
  const erp = company(free)
  const restore = erp.backUpCluster()
  erp.pass(1_000)
  restore()
  const list = rows('1-2 3:rejected 4:signed 5:offline 6:unanswered 7:voided:P1 8:rejected')
  t.strictSame((await erp.settle(list, SURE)).left, [])
  t.strictSame(gaps(erp), ['3 open', '4-5 used', '6 open', '7 accepted P1', '8 open'])
  t.equal(erp.post('nf'), 9)
})

t.test('several rows of one number', async (t) => {
  const erp = company(confirmed)
  t.strictSame(await proof(erp, '1:rejected 1-3 2:unanswered 3:signed'), [])
  t.strictSame(await proof(erp, '1-3 3:voided:P1', true), ['conflict 3'])
  t.strictSame((await erp.settle(rows('1-3 3:voided:P1'))).left, ['conflict nf 3-3'])
  t.strictSame(await proof(erp, '1-3:signed 2:signed'), ['twice 2'])
  t.strictSame(await proof(erp, '1-2 3:rejected 3:unanswered 3:rejected'), ['unanswered 3'])
})

t.test('a wrong state or protocol is an error that names its line', async (t) => {
  const erp = company(() => {})
  await t.rejects(proof(erp, '1 2:void'), /line 2: 'void' is no state of a number, expected one of document,/)
  await t.rejects(proof(erp, `1 2:voided:${'9'.repeat(2_000)}`), /line 2: '9+' is no taxProtocol/)
})

t.test("a row's own columns `state` and `protocol` mean nothing", async (t) => {
  const erp = company(() => {})
  const expected = await proof(erp, '1-2')
  const own = rows('1-2').map((row) => ({ ...row, state: 'posted', protocol: 7 }))
  const { differences } = await reconcile(erp.clerk, 'nf', () => own, { graceMs: 0 })
  t.strictSame(
    differences.map((one) => `${one.kind} ${span(one)}`),
    expected,
  )
})
