import { isCnpj, plainCnpj } from '@tranca/license-key/cnpj'
import t from 'tap'
import { checkIssuer, declarationsOf, type GapSeen, stateCode } from '../src/inutnfe/index.ts'
import { gap, issuer, reason } from './gaps.ts'

const ranges = (gaps: readonly GapSeen[], max = 1_000) =>
  declarationsOf(gaps, issuer, { max }).map(({ from, to, gaps: ids }) => [from, to, ids])

t.test('the check digits of a CNPJ, with letters and without', async (t) => {
  for (const good of ['12ABC34501DE35', '11222333000181', '00000000000191']) t.ok(isCnpj(good), good)
  const bad = [
    '12ABC34501DE36',
    '12ABC34501DE53',
    '11222333000182',
    '12abc34501de35',
    '11111111111111',
    '1122233300018',
    '',
  ]
  for (const text of bad) t.notOk(isCnpj(text), text)
  t.equal(plainCnpj('12.abc.345/01de-35'), '12ABC34501DE35', 'as people write it')
})

t.test('neighbors are declared together, and long ranges are cut', async (t) => {
  t.same(ranges([gap(3, 8), gap(1, 5, 6), gap(2, 7)]), [[5, 8, [1, 2, 3]]])
  t.same(ranges([gap(1, 5), gap(2, 7)]), [
    [5, 5, [1]],
    [7, 7, [2]],
  ])
  t.same(ranges([gap(1, 5), gap(2, 6, 6, { reason: `${reason} either` })]).length, 2, 'another reason')
  t.same(ranges([gap(1, 5), gap(2, 6, 6, { wallMs: Date.UTC(2027, 0, 1, 3) })]).length, 2, 'another year')
  t.same(ranges([gap(1, 1, 1_500), gap(2, 1_501, 2_500)]), [
    [1, 1_000, [1]],
    [1_001, 2_000, [1, 2]],
    [2_001, 2_500, [2]],
  ])
})

t.test('the year is that of Brazil', async (t) => {
  const years = [Date.UTC(2027, 0, 1, 2, 59), Date.UTC(2027, 0, 1, 3)].map((wallMs) => {
    return declarationsOf([gap(1, 5, 5, { wallMs })], issuer, { max: 1 })[0]!.year
  })
  t.same(years, [2026, 2027])
})

t.test('what the authority would refuse is refused before, with the gap', async (t) => {
  const declare = (one: GapSeen, text?: string) => () =>
    declarationsOf([one], issuer, { max: 9, reason: text })
  t.throws(declare(gap(1, 5, 5, { reason: 'in the table' })), {
    code: 'invalid',
    rule: 'reason',
    values: { gap: '000000005..000000005', value: 'in the table', length: 12 },
  })
  t.doesNotThrow(declare(gap(1, 5, 5, { reason: 'in the table' }), 'numbers were skipped by mistake'))
  t.throws(declare(gap(1, 5, 5, { reason: 'skipped \u2013 the printer failed' })), {
    code: 'invalid',
    rule: 'character',
    values: { value: '\u2013' },
  })
  t.throws(declare(gap(1, 5, 5, { reason: 'x'.repeat(256) })), {
    code: 'invalid',
    rule: 'reason',
    values: { length: 256 },
  })
  t.throws(declare(gap(1, 5, 5, { from: '00A', to: '00B' })), { code: 'invalid', rule: 'number' })
  t.throws(declare(gap(1, 0)), { code: 'invalid', rule: 'number' })
  for (const wrong of [{ cnpj: '12ABC34501DE36' }, { model: 57 }, { series: 1_000 }]) {
    t.throws(
      () => checkIssuer({ ...issuer, ...wrong }),
      { code: 'invalid', rule: Object.keys(wrong)[0] },
      JSON.stringify(wrong),
    )
  }
})

t.test('one declaration never has the gaps of two branches: each has its own tax id', async (t) => {
  const other = gap(2, 6, 6, { scope: { company: '01', branch: '0102', period: '' } })
  t.throws(() => ranges([gap(1, 5), other]), {
    code: 'invalid',
    rule: 'branches',
    values: { count: 2, some: /'01' \/ '0102'/ },
  })
})

t.test('a state is named by its letters or its code', async (t) => {
  t.same(['35', 'SP', ' df '].map(stateCode), [35, 35, 53])
  for (const wrong of ['34', 'XX', '', '3.5e1x', 'constructor'])
    t.throws(() => stateCode(wrong), { code: 'invalid', rule: 'state' }, wrong)
})

t.test("Tranca's own reasons are declared in Portuguese, and a person's as they are", async (t) => {
  const own = 'Numeração não utilizada por quebra de sequência no sistema emissor'
  const cases: [GapSeen['kind'], string, string][] = [
    ['declared', 'neverAuthorized', own],
    ['declared', 'the invoice was never authorized', own],
    ['declared', 'unusedInEmergency', own],
    ['declared', 'settledByComparison: teste', `${own}: teste`],
    ['expired', 'authorizationEnded: 2026-01-31', own],
    ['jump', 'committedByClient', own],
    ['lost', 'restoredFromIndex: 7: openBeforeRestore', own],
    ['lost', 'restored from index 7: falha no disco do servidor', 'falha no disco do servidor'],
    ['jump', 'numbers of the old system', 'numbers of the old system'],
  ]
  for (const [kind, stored, declared] of cases)
    t.equal(declarationsOf([gap(1, 5, 5, { kind, reason: stored })], issuer, { max: 1 })[0]!.reason, declared)
})
