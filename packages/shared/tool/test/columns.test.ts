import { Readable } from 'node:stream'
import t from 'tap'
import { DocumentList, type DocumentListOptions } from '../src/document-list.ts'
import type { Sentence } from '../src/sentences.ts'
import { invoice, workbook } from './document-samples.ts'

/** Reads files, and writes each row as its values with slashes between them. */
async function read(files: string | Buffer | readonly string[], options?: DocumentListOptions) {
  const inputs = [files]
    .flat()
    .map((file) => ({ label: 'file', chunks: Readable.from([Buffer.from(file)]), isPipe: false }))
  const list = new DocumentList(inputs, options)
  const rows: string[] = []
  for await (const some of list.read())
    for (const { line: _, ...row } of some) rows.push(Object.values(row).join('/'))
  return { list, rows: rows.join(' '), warnings: list.warnings.map(String) }
}

const rowsOf = async (...args: Parameters<typeof read>) => (await read(...args)).rows
const table = (titles: string, rows: string) => `${titles}\n${rows.replaceAll('|', '\n')}\n`
const twoSeries = (title: string) => table(`Numero;${title}`, '1;1|2;1|3;1|301;2|302;2')

/** Answers the questions in order, each with the offered choice that has this code or text. */
function answering(...answers: string[]): DocumentListOptions {
  const isMeant = (one: Sentence | string) =>
    typeof one === 'string'
      ? one === answers[0]
      : one.code === answers[0] || String(one).startsWith(`${answers[0]} (`)
  return {
    name: 'nf',
    ask: async (_, offered) => {
      const at = offered.findIndex(isMeant)
      answers.shift()
      return at
    },
  }
}
const countersOf = (...branches: string[]) => ({
  name: 'nf',
  counters: async () => branches.map((branch) => ({ name: 'nf', company: '', branch })),
})
const keyOf = (number: number, series: number) =>
  `3526121122233300018155${String(series).padStart(3, '0')}${String(number).padStart(9, '0')}1000000010`

await t.test('a column that may change the result stops the run, until a person has decided', async (t) => {
  for (const [title, rows] of [
    ['Serie Docto.', '6;1|7;2|8;1'],
    ['Sér.', '1;1|2;2|3;1|5;1|6;2'],
    ['Talão', '1;A|2;A|3;B|4;A'],
    ['Estabelecimento', '1;Matriz|2;Matriz|301;Sul'],
    ['CNPJ', '1;11.222.333/0001-81|2;11.222.333/0002-62'],
    ['Razão Social', '1;ACME|2;ACME|3;ACME|301;ACME Sul|302;ACME Sul'],
    ['Chave', `1;${keyOf(1, 1)}|2;${keyOf(2, 2)}`],
    ['COD_SIT', '1;00|2;05'],
    ['Status', '1;Emitida|2;Emitida'],
    ['Status do pagamento', '1;Autorizado|2;Rejeitado'],
    ['Fase', '1;Emitida|2;Erro'],
    ['Cliente', '1;Ana|2;*** INUTILIZADA ***'],
    ['Cliente', '1;Ana|;NOTAS INUTILIZADAS|2;Bia'],
    ['Data de inutilização', '1;|2;05/01/2027'],
    ['Protocolo', '1;135260000000001|2;'],
    ['Emissão', '1;05/01/2027|2;'],
    ['Cliente', '1;Ana|2;NÚMERO NÃO UTILIZADO'],
    ['Razão Social', '1;A|2;A|3;A|4;A|5;A|6;B|7;B|8;A|9;A|10;A'],
  ] as const) {
    const file = table(`Numero;${title}`, rows)
    await t.rejects(read(file), { message: `: ${title} (` }, file)
    t.notMatch(await rowsOf(file, { ignored: [title.toUpperCase()] }), '/')
    t.strictSame((await read(file, answering('noneMatters'))).list.answers.ignored, [title])
  }
  await t.rejects(read(table('Numero', 'Sér.: 1|6|Sér.: 2|7')), /may be the series/)
  await t.rejects(read([table('Numero;Sér.', '1;1'), table('Numero;Sér.', '2;2')]), /may be the series/)
  t.equal(await rowsOf(twoSeries('Sér.'), { columns: { series: '' } }), '1 2 3 301 302')
  const ofOther = table('Numero;Loja', '1;0102|2;0102')
  await t.rejects(read(ofOther, { ...countersOf('0101', '0102'), branch: '0101' }), /may be the branch/)
  t.equal(await rowsOf(ofOther, { ...countersOf('0101', '0102'), branch: '0102' }), '1 2')
})

await t.test('a column that would change nothing stops nothing', async (t) => {
  for (const file of [
    table(
      'number;amount;day;customer',
      '1;100;2026-01-01;A|2;250;2026-01-01;B|2;55;2026-01-02;C|90;65;2026-01-03;D',
    ),
    table('number;a;b', '1;R$ 1.000,50;05/01/2027 10:00|2;7,00;06/01/2027 09:00|90;7,00;07/01/2027 11:00'),
    table(
      'number;a;b;c;Emissão',
      '1;2027/01/05;5-jan-27;Jan 5, 2027;46392|2;2027/01/06;6-jan-27;Jan 6, 2027;46393',
    ),
    table('number;UF', '1;SP|2;RJ|3;SP|3;RJ|50;SP|51;RJ'),
    table('Numero;Serie Docto.', '1;1|2;001'),
    table('Numero;Filial;Serie Docto.', '1;01;1|1;02;2'),
    table('Numero;Obs', '1;Autorizada|2;Cancelada'),
    table('Numero;Status', '1;100|2;101'),
    table('Numero;Situação;Status Financeiro', '1;Autorizada;Pago|2;Cancelada;Pendente'),
    table('Numero;Situação;Chave;Canal', `1;Autorizada;${keyOf(1, 1)};Site|2;Cancelada;${keyOf(2, 1)};Loja`),
    table('Numero;Nota Fiscal', '1;001|2;002'),
    table('number;invoice', '1;500|2;731'),
  ]) {
    const { rows, warnings } = await read(file)
    t.strictSame([/[a-z]/.test(rows), warnings], [false, []], file)
  }
})

await t.test('an option, an answer or a review names a column', async (t) => {
  const first = '1/1 2/1 3/1'
  t.equal(await rowsOf(twoSeries('Talão'), { columns: { series: 'talao' }, series: '1' }), first)
  t.equal(await rowsOf(twoSeries('Serie Docto.'), { series: '1' }), first)
  await t.rejects(read(twoSeries('Talão'), { series: '1' }), /Which column has the series.*--series-column/)
  await t.rejects(read(twoSeries('Talão'), { columns: { branch: 'Loja' } }), /no column "Loja"/)
  t.equal(await rowsOf(twoSeries('Serie'), { columns: { series: '' } }), '1 2 3 301 302')
  const { rows, list } = await read(twoSeries('Talão'), answering('Talão', 'series', '1'))
  t.has(
    { rows, leftOut: list.leftOut, ...list.answers },
    { rows: first, leftOut: 2, series: '1', columns: { series: 'Talão' } },
  )
  t.equal(await rowsOf(twoSeries('Serie'), answering('shared')), '1 2 3 301 302')
  const reviewed = await read(twoSeries('Serie'), {
    review: async ({ taken }) => (taken.branch === undefined ? { columns: { branch: 'Serie' } } : undefined),
  })
  t.strictSame(reviewed.list.tables[0]!.taken, { number: 'Numero', branch: 'Serie' })
})

await t.test('one counter has one issuer, also if the sequence does not count by branch', async (t) => {
  const file = table('Numero;CNPJ Emitente', '1;11.222.333/0001-81|301;11.222.333/0002-62')
  await t.rejects(read(file), /line 3: .*issuer.*choose one with --cnpj/)
  t.equal(await rowsOf(file, { cnpj: '11222333000181' }), '1')
  const keys = table('Numero;Chave', `1;${keyOf(1, 1)}|2;${keyOf(2, 2)}`)
  t.equal(await rowsOf(keys, { columns: { series: 'Chave' }, series: '2' }), '2/002')
  const branches = table('Numero;Filial', '1;0101|301;0102')
  await t.rejects(read(branches, countersOf('')), /--issuer-column Filial/)
  await t.rejects(
    read(branches, { ...countersOf(''), columns: { branch: 'Filial' } }),
    /no counter .* has a branch/,
  )
  t.equal(await rowsOf(branches, { ...countersOf(''), columns: { issuer: 'Filial' }, cnpj: '0101' }), '1')
  t.equal(await rowsOf(table('number;branch', '1;0101|2;0102'), countersOf('')), '1/0101 2/0102', 'a query')
})

await t.test(
  'a value in the first row of its group applies to the group, but a status does not',
  async (t) => {
    t.equal(
      await rowsOf(table('Filial;Nota Fiscal', '0101;1|;2|0102;|;1|;2')),
      '1/0101 2/0101 /0102 1/0102 2/0102',
    )
    t.equal(await rowsOf(table('Filial;Série;NF', '01;1;1|;;2|02;1;1|;;2')), '1/01/1 2/01/1 1/02/1 2/02/1')
    t.equal(
      await rowsOf(workbook({ a: [['NF', 'Modelo'], [1, 55], [2], [1, 65], [2]] }), { model: '65' }),
      '1 2',
    )
    await t.rejects(read(table('NF;Situação', '1;Autorizada|2;')), /line 3 has no status/)
    for (const [file, options] of [
      [table('Filial;NF', '0101;1|0101;2|;3'), {}],
      [table('Filial;NF', ';1|0101;2'), {}],
      [table('Filial;NF', '0101;1|;2'), countersOf('', '0101')],
    ] as const) {
      await t.rejects(read(file, options), /--empty-cells above/)
      t.match(await rowsOf(file, { ...options, emptyCells: 'empty' }), /\d\/( |$)/)
      t.equal((await read(file, { ...options, ...answering('above') })).list.answers.emptyCells, 'above')
    }
    t.equal(await rowsOf(table('branch;number', '0101;1|0101;2|;1')), '1/0101 2/0101 1/', 'NULL in a query')
  },
)

await t.test('a second series far below the first rows is noticed too', async (t) => {
  const rows = Array.from({ length: 110_000 }, (_, at) => `${at + 1};1\n`).join('')
  const chunks = () => Readable.from([`Numero;Sér.\n${rows}`, '7;2\n'].map((text) => Buffer.from(text)))
  const list = new DocumentList(
    [{ label: 'file', chunks: chunks(), isPipe: false }],
    answering('Sér.', 'series'),
  )
  let count = 0
  const readAll = async () => {
    for await (const some of list.read()) count += some.length
  }
  await t.rejects(readAll(), /repeat the run with --series-column/)
  t.equal(count, 110_001)
})

await t.test('one counter has one model', async (t) => {
  const file = table('Numero;Modelo', '1;55|2;55|1;65')
  await t.rejects(read(file), /line 4: .* model '55' and '65' .*choose one with --model/)
  t.equal(await rowsOf(file, { model: '65' }), '1')
  await t.rejects(read(file, { model: '57' }), /no row has the model 57/)
  t.equal(await rowsOf(table('Numero;Serie;Modelo', '1;1;55|1;2;65'), { series: '1' }), '1/1')
  const untitled = table('Numero;Tipo', '1;NF-e|2;NFC-e')
  await t.rejects(read(untitled), /may be the model/)
  t.equal(await rowsOf(untitled, { model: '55' }), '1')
})

await t.test('neither `Não autorizada` nor the example for an unknown status makes a document', async (t) => {
  const report = (word: string) => table('Numero;Situação', `1;Autorizada|2;${word}`)
  for (const word of ['Não autorizada', 'NF não autorizada', 'Not authorized'])
    t.equal(await rowsOf(report(word)), '1 2/unanswered')
  await t.rejects(read(report('Impressa')), /--status Impressa=STATE/)
})

await t.test('a status gives its row a state', async (t) => {
  const words =
    '1;Autorizada;|2;NF-e cancelada;|3;Uso Denegado;|4;Rejeitada;|5;Inutilizada;135260000000001|6;Não enviada;'
  t.equal(
    await rowsOf(table('Numero;Situação;Protocolo', words)),
    '1 2 3 4/rejected 5/voided/135260000000001 6/unanswered',
  )
  t.equal(
    await rowsOf(
      table('Numero;cStat', '1;100|2;102|3;225|4;539 - Rejeição: Duplicidade|5;302 - Uso Denegado'),
    ),
    '1 2/voided 3/rejected 4 5',
  )
  for (const file of [
    table('Numero;Obs', '1;Autorizada|2;Inutilizada'),
    table('Numero;Status', '1;Normal|2;Rejeitada'),
  ])
    await t.rejects(read(file), /may be the status/)
})

await t.test('an invoice from contingency keeps its number, wherever the row shows that', async (t) => {
  const offline = `${keyOf(2, 1).slice(0, 34)}9${keyOf(2, 1).slice(35)}`
  for (const [title, usual, special] of [
    ['Chave', keyOf(1, 1), offline],
    ['tpEmis', '7', '9'],
    ['Tipo de Emissão', 'Contingência SVC-AN', 'Contingência off-line'],
    ['Contingência', 'Não', 'Sim'],
  ]) {
    const file = table(
      `Numero;Situação;${title}`,
      `1;Rejeitada;${usual}|2;Rejeitada;${special}|3;Autorizada;${special}`,
    )
    t.equal(await rowsOf(file, answering('noneMatters')), '1/rejected 2/contingency 3', file)
  }
  t.equal(
    await rowsOf(table('Numero;cStat', '1;100|2;467|3;Em contingência')),
    '1 2/contingency 3/contingency',
  )
})

await t.test('an unknown status is never guessed', async (t) => {
  const approved = table('Numero;Status NF-e', '1;Aprovada|2;Rejeitada|3;Estornada')
  await t.rejects(read(approved), /--status Aprovada=STATE --status Estornada=STATE/)
  for (const word of ['Em digitação', 'Inutilização rejeitada', '302', '200', '']) {
    const file = table('Numero;Situação', `1;Autorizada|2;${word}`)
    const unknown = new RegExp(`line 3 has (no status|the unknown status '${word}')`)
    await t.rejects(read(file), unknown)
    t.equal(await rowsOf(file, { statuses: { [word]: 'rejected' } }), '1 2/rejected')
    t.equal(await rowsOf(file, { ask: async () => 3 }), '1 2/unanswered')
  }
})

await t.test('of two columns for the number, none wins in silence', async (t) => {
  const file = table('Nota Fiscal;Número', '1;500|2;731')
  await t.rejects(read(file), /may be the number.*--column/)
  t.equal(await rowsOf(file, answering('Nota Fiscal', 'number')), '1 2')
  t.equal(await rowsOf(file, { column: 'Número' }), '500 731')
})

await t.test('a branch may have its name, and groups may have headings and footers', async (t) => {
  const named = table('Numero;Filial', '1;0101\u00a0-\u00a0MATRIZ|1;01 - SP|1;02-RJ')
  t.equal(await rowsOf(named, countersOf('01 - SP')), '1/0101 1/01 - SP 1/02-RJ')
  for (const file of [
    table(
      'Numero;Valor',
      'Filial: 0101 - MATRIZ|7;5|Quantidade de notas: 1|Filial:;0102|8;5|Quantidade de notas:;1',
    ),
    table('Filial: 0101', 'Numero;Valor|7;5|Filial: 0102|Numero;Valor|8;5|Emitido em: 05/01/2026 10:20'),
    workbook({
      a: [['Cliente', 'NF'], ['Filial: 0101'], ['a', 7], ['Filial: 0102'], ['b', 8], ['Total da filial:', 1]],
    }),
  ]) {
    const { rows, list } = await read(file)
    t.strictSame([rows, list.rows - list.emptyRows], ['7/0101 8/0102', 2])
  }
  t.equal(await rowsOf(table('Filial: Todas', 'Numero;Valor|7;5')), '7')
  t.equal(await rowsOf(table('Cliente;Numero', 'Obs:;7|Ref: a;8')), '7 8')
  await t.rejects(read(table('Numero;Valor', '7;5|ERROR: canceled')), /line 3/)
})

await t.test('a heading needs no colon, and groups that only their totals name are refused', async (t) => {
  const headed = table('Cliente;NF', 'SÉRIE 1;|a;1|a;2|SÉRIE 2|b;3')
  await t.rejects(read(headed), /choose one with --series/)
  t.equal(await rowsOf(headed, { series: '1' }), '1/1 2/1')
  t.notMatch(await rowsOf(table('Cliente;NF', 'a;1|Empresa ACME Ltda;|a;2')), 'ACME', 'the head of a page')
  for (const [word, role] of [
    ['série', 'series'],
    ['filial', 'branch'],
  ]) {
    const file = table('Cliente;NF', `a;1|Total da ${word} 1;|b;2|Total da ${word} 2;`)
    await t.rejects(read(file), { message: `only the lines of totals name the ${role} (1, 2)` })
    t.equal(await rowsOf(file, { columns: { [role!]: '' } }), '1 2')
  }
  t.equal(
    await rowsOf(table('Cliente;NF', 'Loja Azul;1|Total da filial: 1;|b;2|b;3|Total da filial: 2;')),
    '1 2 3',
  )
})

await t.test('items are joined only by evidence, and a double number stays', async (t) => {
  t.equal(await rowsOf(table('Numero;Item', '1;01|2;01|1;02|3;01|3;02|3;01|3;02')), '1 2 3 3')
  t.equal(await rowsOf(table('Item;Numero', '1;7|2;8|3;8')), '7 8 8')
  const products = table('Numero;Produto', '1;Prego|1;Porca|2;Prego|2;Broca')
  const { rows, warnings } = await read(products)
  t.strictSame([rows, /--item-column/.test(warnings.join())], ['1 1 2 2', true])
  t.equal(await rowsOf(products, { columns: { item: 'Produto' } }), '1 2')
})

await t.test('an option that cannot apply gets a warning', async (t) => {
  const flags = async (...args: Parameters<typeof read>) =>
    (await read(...args)).warnings.map((text) => text.split(' ')[0])
  const options = { cnpj: '11222333000181', sheet: 'a', model: '55', column: 'NF' }
  t.strictSame(await flags('1\n2\n', options), ['--sheet', '--model', '--cnpj', '--column'])
  t.strictSame(await flags(invoice(1), { cnpj: options.cnpj, column: 'NF', columns: { status: '' } }), [
    '--column',
    '--status-column',
  ])
  t.strictSame(await flags(workbook({ a: [['NF'], [1]] }), { sheet: 'a', column: 'NF' }), [])
})

await t.test('a person chooses between two columns with the same meaning', async (t) => {
  const file = table('Numero;Filial;F2_FILIAL', '1;01;0101|2;01;0101')
  const { rows, list } = await read(file, { ask: async () => 1 })
  t.strictSame([rows, list.answers.columns], ['1/0101 2/0101', { branch: 'F2_FILIAL' }])
  await t.rejects(read(file), /mean the same: choose one with --branch-column/)
  await t.rejects(read(table('Numero;Filial;FILIAL', '1;01;02'), { ask: async () => 1 }), /mean the same/)
})
