import t, { type Test } from 'tap'
import { sentenceOf } from '../src/errors.ts'
import { checkLookalikes, findCutZeros } from '../src/numbering/lookalikes.ts'
import { type Counter, planOf, withLibraryCounters } from '../src/numbering/plan.ts'
import { readNumberingTable } from '../src/numbering/table.ts'
import { Texts } from '../src/texts/index.ts'

const read = (text: string) =>
  readNumberingTable(text).lines.map(({ line, name, company, branch, period, last, width }) => {
    return [line, name, company, branch, period, last, width]
  })

/** `nf 01/0101` */
function counters(...texts: string[]): Counter[] {
  return texts.map((text) => {
    const [name = '', company = '', branch = ''] = text.split(/[ /]/)
    return { name, company, branch, period: '', last: '000002' }
  })
}

/** The refusal has this cause, and a sentence in Portuguese. */
function refuses(t: Test, work: () => unknown, cause: RegExp): void {
  const error = t.throws(work, cause, String(cause))
  t.match(new Texts('pt-BR').phrase(sentenceOf(error)), /^(nenhuma )?linha/)
}

await t.test('counters of the ERP and of other tables', async (t) => {
  t.strictSame(read('name,company,branch,period,last\nnf,01,0101,,000123\nnf,01,0102,,123\n'), [
    [2, 'nf', '01', '0101', '', '000123', 6],
    [3, 'nf', '01', '0102', '', '123', undefined],
  ])
  const composed = 'S\u00e9rie'
  t.equal(
    read(`name;last\n${composed.normalize('NFD')};1\n`)[0]![1],
    composed,
    'one name, however it was saved',
  )
  t.strictSame(read('name;last\na;99E001\nb;A00012\n'), [
    [2, 'a', '', '', '', '99E001', 6],
    [3, 'b', '', '', '', 'A00012', 6],
  ])
  const { lines, unused } = readNumberingTable(
    ',name,"note, long",empresa,Nome da empresa,last\n0,nf,x,01,Acme,7,\n',
  )
  t.strictSame([lines[0]!.company, lines[0]!.last, unused], ['01', '7', ['note, long', 'Nome da empresa']])
})

await t.test("the ERP's table has the next number, and keys with the file of a table", async (t) => {
  const rows = [
    '0101;SC5;6.0;4711',
    '0101\\DATA\\SC6010;SC6;6;001000',
    '  /data/SA1020;SA1;3;9A0',
    'E1_IDCNAB01;SE1;2;01',
  ]
  t.strictSame(read(['XE_FILIAL;XE_ALIAS;XE_TAMANHO;XE_NUMERO', ...rows].join('\n')), [
    [2, 'SC5', '', '0101', '', '4710', 6],
    [3, 'SC6', '01', '0101', '', '000999', 6],
    [4, 'SA1', '02', '', '', '99Z', 3],
    [5, 'SE1', '', 'E1_IDCNAB01', '', '00', 2],
  ])
  const lasts = read('nome;próximo\na;99A\nb;A00\nc;1000\n').map((line) => line[5])
  t.strictSame(lasts, ['999', '9ZZ', '0999'])
})

for (const [text, cause] of [
  ['a;b\n1;2', /no line has the titles/],
  ['name;last\nnf;1,23E+08', /line 2: '1,23E\+08' has lost its digits/],
  ['name;branch;last\nnf;1E+11;5', /line 2: '1E\+11' has lost its digits/],
  ['name;last\nnf;12-3', /line 2: '12-3' is not a number/],
  ['name;last\nnf;4.711', /line 2: '4.711' is not a number/],
  ['name;last\n;12', /line 2: the name is missing/],
  ['name;last\nnf;12\nnf;13', /lines 2 and 3: the same counter of nf twice/],
  ['name,company,branch,last\nnf,01,0101,4,711', /line 2: 5 cells for 4 titles/],
  ['name,last,\nnf,4,711', /line 2: 3 cells for 2 titles/],
  ['name,last,note\nnf,4,711,', /line 2: 4 cells for 3 titles/],
  ['name;company;last;width\nnf;4711;6', /line 2: 3 cells for 4 titles/],
  ['name;branch;last\nnf;0101;004711\nnf;0102;NULL', /line 3: 'NULL' in the column last/],
  ['name;branch;last\nnf;null;1', /line 2: 'null' in the column branch/],
  [
    'Nome;Cód. Empresa;Cod Filial;Último\nnf;01;0101;004711',
    /"Cód. Empresa", "Cod Filial" would not be used/,
  ],
  ['nome;serie;ultimo\nnf;1;5', /"nome" and "serie" are both the column name/],
  ['name;last;next\nnf;5;6', /"last" and "next" are both/],
  ['XF_FILIAL;XF_ALIAS;XF_TAMANHO;XF_NUMERO\n0101;SC5;6;004711', /line 1: this is SXF/],
  ['name;next\nnf;000', /line 2: '000' cannot be the next number/],
  ['name;last;digits\nnf;1;hex', /line 2: digits 'hex'/],
  ['empresa;xe_filial;xe_alias;xe_numero\n02;01\\SC5010;SC5;5', /line 2: company '02', but the key/],
  ['name;last\nnf;FALSO', /line 2: 'FALSO' is not a number/],
  ['name;branch;last\nnf;1;000123\nnf;2;A12', /line 3: 'A12' has 3 digits, and 'nf' has 6/],
  ['name;period;last\nnf;2025;5\nnf;;6', /line 3: the period is missing/],
] as const) {
  refuses(t, () => planOf(readNumberingTable(text).lines, [], new Map(), 9), cause)
}

await t.test('a new sequence gets the form that its lines show', async (t) => {
  const text = 'name;branch;last;digits\na;1;A00012;\na;2;7;\nb;1;000123;soma1\nc;1;42;'
  const plan = planOf(readNumberingTable(text).lines, [], new Map(), 9)
  t.strictSame(
    plan.map(({ value, spec }) => `${value} ${spec?.digits}`),
    ['A00012 soma1', '000007 soma1', '000123 soma1', '000000042 decimal'],
  )
})

const check = (rows: string, ...known: string[]) =>
  checkLookalikes(readNumberingTable(`name;company;branch;last\n${rows}`), counters(...known))

refuses(t, () => check('nf;1;101;5', 'nf 01/0101'), /line 2: 'nf 1\/101' looks like 'nf 01\/0101'/)
refuses(t, () => check('nf;01;101.0;5', 'nf 01/0101'), /looks like/)
refuses(t, () => check('nf;001;0101;5', 'nf 01/0101'), /looks like/)
refuses(t, () => check('NF;01;0101;5', 'nf 01/0101'), /looks like/)
refuses(t, () => check('\uff4e\uff46\u200b;01;0101;5', 'nf 01/0101'), /looks like/)
refuses(t, () => check('SC5\tx;01;0101;5'), /line 2: .* has a control character/)
refuses(t, () => check('nf;1;102;5', 'nf 01/0101'), /'nf 1\/102' looks like/)
refuses(t, () => check('nf;1;101;5', 'nf 01/0101', 'nf 1/101'), /looks like 'nf 01\/0101'/)
refuses(t, () => check('nf;01;0101;5\nnf;1;101;6'), /looks like/)
refuses(
  t,
  () => checkLookalikes(readNumberingTable('name;branch;last\nnf;0101;5'), counters('nf 01/0101')),
  /line 2: the column "company" is missing, and the cluster has 'nf 01\/0101'/,
)

await t.test('a line that is clear passes', async (t) => {
  t.doesNotThrow(() => check('nf;01;0101;5\nnf;01;0102;5\nnf;02;101;5', 'nf 01/0101'))
  t.doesNotThrow(() => check('nf;01;0101;5', 'nf 01/0101', 'nf 1/101'), 'it has the zeros')
  t.doesNotThrow(() => check('nf;01;0101;5\nnf;1;101;6', 'nf 01/0101', 'nf 1/101'), 'each counter has a line')
})

await t.test('zeros that may be cut are reported', async (t) => {
  const cut = (rows: string, ...known: string[]) =>
    findCutZeros(readNumberingTable(`name;company;branch;last\n${rows}`).lines, counters(...known))?.line
  t.equal(cut('nf;1;101;4711'), 2)
  t.equal(cut('nf;1;101;4711', 'order 1/101'), undefined, 'the cluster knows this branch')
  t.equal(cut('nf;01;0101;1\nnf;10;1001;1'), undefined, 'the table has kept zeros')
  t.equal(cut('nf;02;0201;1\nnf;1;101;1', 'order 01/0101'), 3)
})

await t.test("a line of the ERP's table moves the counter of the AdvPL library", async (t) => {
  const moved = (row: string, ...known: string[]) =>
    withLibraryCounters(
      readNumberingTable(`XE_FILIAL;XE_ALIAS;XE_NUMERO\n${row}`),
      counters(...known),
    ).lines.map(({ name, company, branch }) => `${name} ${company}/${branch}`)
  t.strictSame(moved('0101;SC5;9', 'SC5.C5_NUM 01/0102'), ['SC5 /0101'])
  t.strictSame(moved('0101;SC5;9', 'SC5.C5_NUM 01/0101', 'SC5 /0101'), ['SC5 /0101', 'SC5.C5_NUM 01/0101'])
  const both = ['SC5.C5_NUM 01/0101', 'SC5.C5_NUM 02/0101']
  t.strictSame(moved('0101\\SC5020;SC5;9', ...both), ['SC5.C5_NUM 02/0101'])
  refuses(t, () => moved('0101;SC5;9', ...both), /line 2: 'SC5' may be/)
})
