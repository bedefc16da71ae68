import { Readable } from 'node:stream'
import t from 'tap'
import { DocumentList, type DocumentListOptions } from '../src/document-list.ts'
import { invoice, workbook } from './document-samples.ts'

const changing = { isChanging: true }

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

await t.test('a column that may be a series warns a comparison, and stops a change', async (t) => {
  const doubtful = [
    ...['Serie Docto.', 'Série NF-e', 'Sér.'].map((title) => table(`Numero;${title}`, '6;1|7;2|8;1')),
    twoSeries('Talão'),
    table('Numero;Talão', '1;A|2;A|3;A|1;B|2;B'),
    table('Numero;Sér.', '1;1|3;1|5;1|9;1|2;2|3;2|4;2|6;2'),
    table('Numero;Sér.', '6;1|7;1|9;1|5;2|301;2|302;2'),
    table('Numero', 'Sér.: 1|6|Sér.: 2|7'),
  ]
  for (const file of doubtful) {
    t.match((await read(file)).warnings.join(), /may be the series.*--series-column none/, file)
    await t.rejects(read(file, changing), /may be the series/)
    t.strictSame((await read(file, { ...changing, columns: { series: '' } })).warnings, [])
  }
  await t.rejects(
    read([table('Numero;Sér.', '1;1'), table('Numero;Sér.', '2;2')], changing),
    /may be the series/,
  )
})

await t.test('a column that would change nothing stops nothing', async (t) => {
  for (const file of [
    table(
      'number;amount;day;customer',
      '1;100;2026-01-01;A|2;250;2026-01-01;B|2;55;2026-01-02;C|90;65;2026-01-03;D',
    ),
    table('number;UF', '1;SP|2;RJ|3;SP|3;RJ|50;SP|51;RJ'),
    table('Numero;Serie Docto.', '1;1|2;001'),
    table('Numero;Serie Docto.', '1;1|2;2|3;1|5;1|6;2'),
    table('Numero;Filial;Serie Docto.', '1;01;1|1;02;2'),
    table('number;model', '1;Gol|2;Uno'),
    table('number;status', '1;paid|2;open|3;pending|4;rejected|5;voided|6;canceled'),
    table('number;status', '1;pending|2;canceled'),
    table('number;status', '1;100|2;200|3;300'),
    table('Numero;Nota Fiscal', '1;001|2;002'),
  ]) {
    const { rows, warnings } = await read(file, changing)
    t.strictSame([/[a-z]/.test(rows), warnings], [false, []], file)
  }
})

await t.test('an option, an answer or a review names a column', async (t) => {
  const withSeries = '1/1 2/1 3/1 301/2 302/2'
  t.equal(await rowsOf(twoSeries('Talão'), { columns: { series: 'talao' } }), withSeries)
  t.equal(await rowsOf(twoSeries('Serie Docto.'), { series: '1' }), withSeries)
  await t.rejects(read(twoSeries('Talão'), { series: '1' }), /Which column has the series.*--series-column/)
  await t.rejects(read(twoSeries('Talão'), { columns: { branch: 'Loja' } }), /no column "Loja"/)
  t.equal(await rowsOf(twoSeries('Serie'), { columns: { series: '' } }), '1 2 3 301 302')
  t.equal(await rowsOf(twoSeries('Talão'), { ...changing, ask: async () => 0 }), withSeries)
  const { list } = await read(twoSeries('Talão'), { ...changing, ask: async () => 1 })
  t.strictSame([list.answers.columns, list.warnings], [{ series: '' }, []])
  const reviewed = await read(twoSeries('Serie'), {
    review: async ({ taken }) => (taken.branch === undefined ? { branch: 'Serie' } : undefined),
  })
  t.strictSame(reviewed.list.tables[0]!.taken, { number: 'Numero', branch: 'Serie' })
})

await t.test('a second series far below the first rows is noticed too', async (t) => {
  const rows = Array.from({ length: 110_000 }, (_, at) => `${at + 1};1\n`).join('')
  const chunks = () => Readable.from([`Numero;Sér.\n${rows}`, '7;2\n'].map((text) => Buffer.from(text)))
  const list = new DocumentList([{ label: 'file', chunks: chunks(), isPipe: false }], {
    ...changing,
    ask: async () => 0,
  })
  let count = 0
  const readAll = async () => {
    for await (const some of list.read()) count += some.length
  }
  await t.rejects(readAll(), /repeat the run with --series-column/)
  t.equal(count, 110_001)
})

await t.test('one counter has one model', async (t) => {
  const file = table('Numero;Modelo', '1;55|2;55|1;65')
  await t.rejects(read(file, changing), /line 4: .* models '55' and '65'/)
  const compared = await read(file)
  t.equal(compared.rows, '1 2 1', 'a comparison reads all rows')
  t.match(compared.warnings.join(), /line 4: .* models '55' and '65': choose one with --model/)
  t.equal(await rowsOf(file, { model: '65' }), '1')
  await t.rejects(read(file, { model: '57' }), /no row has the model 57/)
  t.equal(await rowsOf(table('Numero;Serie;Modelo', '1;1;55|1;2;65'), { series: '1' }), '1/1 1/2')
  const untitled = table('Numero;Tipo', '1;NF-e|2;NFC-e')
  await t.rejects(read(untitled, changing), /may be the model/)
  t.equal(await rowsOf(untitled, { model: '55' }), '1')
})

await t.test('neither `Não autorizada` nor the example for an unknown status makes a document', async (t) => {
  const report = (word: string) => table('Numero;Situação', `1;Autorizada|2;${word}`)
  for (const word of ['Não autorizada', 'NF não autorizada', 'Not authorized'])
    t.equal(await rowsOf(report(word), changing), '1 2/unanswered')
  await t.rejects(read(report('Impressa'), changing), /--status Impressa=unanswered/)
})

await t.test('a status gives its row a state', async (t) => {
  const words =
    '1;Autorizada;|2;NF-e cancelada;|3;Uso Denegado;|4;Rejeitada;|5;Inutilizada;135260000000001|6;Não enviada;'
  t.equal(
    await rowsOf(table('Numero;Situação;Protocolo', words), changing),
    '1 2 3 4/rejected 5/voided/135260000000001 6/unanswered',
  )
  t.equal(
    await rowsOf(
      table('Numero;cStat', '1;100|2;102|3;225|4;539 - Rejeição: Duplicidade|5;302 - Uso Denegado'),
      changing,
    ),
    '1 2/voided 3/rejected 4 5',
  )
  for (const file of [
    table('Numero;Obs', '1;Autorizada|2;Inutilizada'),
    table('Numero;Status', '1;Normal|2;Rejeitada'),
  ])
    await t.rejects(read(file, changing), /may be the status/)
})

await t.test('an unknown status is never guessed', async (t) => {
  for (const word of ['Em digitação', 'Inutilização rejeitada', '302', '']) {
    const file = table('Numero;Situação', `1;Autorizada|2;${word}`)
    const unknown = new RegExp(`status '${word}' in line 3`)
    t.match((await read(file)).warnings[0], unknown)
    await t.rejects(read(file, changing), unknown)
    t.equal(await rowsOf(file, { ...changing, statuses: { [word]: 'rejected' } }), '1 2/rejected')
    t.equal(await rowsOf(file, { ...changing, ask: async () => 3 }), '1 2/unanswered')
  }
})

await t.test('of two columns for the number, none wins in silence', async (t) => {
  const file = table('Nota Fiscal;Número', '1;500|2;731')
  t.match((await read(file)).warnings[0], /"Nota Fiscal" is not used, but it may be the number/)
  await t.rejects(read(file, changing), /--column/)
  t.equal(await rowsOf(file, { ...changing, ask: async () => 0 }), '1 2')
  t.equal(await rowsOf(file, { ...changing, column: 'Número' }), '500 731')
  t.equal((await read(table('number;invoice', '1;500'), changing)).warnings.length, 1)
})

await t.test('a branch may have its name, and groups may have headings and footers', async (t) => {
  const named = table('Numero;Filial', '1;0101\u00a0-\u00a0MATRIZ|1;01 - SP|1;02-RJ')
  t.equal(await rowsOf(named, { knownCodes: async () => new Set(['01 - SP']) }), '1/0101 1/01 - SP 1/02-RJ')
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
    const { rows, list } = await read(file, changing)
    t.strictSame([rows, list.rows - list.emptyRows], ['7/0101 8/0102', 2])
  }
  t.equal(await rowsOf(table('Filial: Todas', 'Numero;Valor|7;5')), '7')
  t.equal(await rowsOf(table('Cliente;Numero', 'Obs:;7|Ref: a;8')), '7 8')
  await t.rejects(read(table('Numero;Valor', '7;5|ERROR: canceled')), /line 3/)
})

await t.test('items are joined only by evidence, and a double number stays', async (t) => {
  t.equal(await rowsOf(table('Numero;Item', '1;01|2;01|1;02|3;01|3;02|3;01|3;02'), changing), '1 2 3 3')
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
  t.strictSame(await flags('1\n2\n', options), ['--cnpj', '--sheet', '--model', '--column'])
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
