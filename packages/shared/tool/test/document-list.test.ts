import { Readable } from 'node:stream'
import t from 'tap'
import { DocumentList, type DocumentListOptions } from '../src/document-list.ts'
import { cancellation, invoice, OWN, SUPPLIER, workbook, zip } from './document-samples.ts'

type File = string | Buffer

function listOf(files: readonly File[], options?: DocumentListOptions): DocumentList {
  const inputs = files.map((file, at) => {
    const bytes = Buffer.from(file)
    return {
      label: `file${at}`,
      chunks: Readable.from([bytes.subarray(0, 1), bytes.subarray(1)]),
      isPipe: false,
    }
  })
  return new DocumentList(inputs, options)
}

async function numbersOf(list: DocumentList): Promise<string> {
  const numbers: string[] = []
  for await (const rows of list.read()) numbers.push(...rows.map(({ number }) => number))
  return numbers.filter(Boolean).join()
}

const read = (files: readonly File[], options?: DocumentListOptions) => numbersOf(listOf(files, options))

const month = {
  '1.xml': invoice(1),
  '1-copy.txt': invoice(1),
  '1.pdf': '%PDF-1.4',
  '2.xml': invoice(2),
  '2-canceled.xml': cancellation(2),
  '3-denied.xml': invoice(3, { status: 302, protocol: '135240000000003' }),
  '4-first-try.xml': invoice(4, { status: 0, code: 2 }),
  '4.xml': invoice(4),
  '5-offline.xml': invoice(5, { status: 0 }),
  '6-canceled.xml': cancellation(6),
  '7-rejected.xml': invoice(7, { status: 225 }),
  'test.xml': invoice(800, { environment: 2 }),
  'test-canceled.xml': cancellation(801, { environment: 2 }),
  'bought.xml': invoice(900, { issuer: SUPPLIER, to: OWN }),
  'bought-canceled.xml': cancellation(901, { issuer: SUPPLIER }),
}

await t.test('invoices give the same numbers loose, zipped and in a folder', async (t) => {
  const used = '1,2,3,4,5,6,7'
  const list = listOf([zip(month)])
  t.equal(await numbersOf(list), used)
  t.strictSame(list.notes.map(String), [
    `Read: CNPJ ${OWN} (Aço & Cia), model 55, series 1: 7 numbers, from 1 to 7.`,
    'Numbers among them with no proof of a document: 1 rejected; 1 without an answer.',
    'Left out: 2 of other issuers, models or series, 2 of homologation.',
    'Files that are no invoice, event or accepted voiding: 1, such as file0/1.pdf.',
  ])
  t.equal(await read(Object.values(month).reverse()), used)
  const beside = {
    '._1.xml': '\0\x05',
    'report.xlsx': workbook({ a: [['numero'], [70]] }),
    'a.csv': 'numero\n71\n',
  }
  t.equal(await read([zip({ 'november.zip': zip(month), ...beside })]), used)
  const path = t.testdir({ november: month, 'again.zip': zip(month), ...beside })
  const folder = { label: path, path, isFolder: true, isPipe: false, chunks: Readable.from([]) }
  t.equal(await numbersOf(new DocumentList([folder])), used)
})

await t.test('encodings and prefixes do not matter', async (t) => {
  const files = [
    Buffer.from(invoice(1), 'latin1'),
    Buffer.from(`\uFEFF${invoice(2)}`, 'utf16le'),
    `\uFEFF\r\n${invoice(3)}`,
    invoice(4)
      .replace(/<(\/?)(?=\w)/g, '<$1n:')
      .replace('xmlns', 'xmlns:n'),
  ]
  t.equal(await read(files), '1,2,3,4')
})

await t.test('a number is there twice only if the authority has it twice', async (t) => {
  const own = { cnpj: OWN }
  t.equal(await read([invoice(1), invoice(1, { code: 2 })], own), '1,1')
  t.equal(await read([invoice(1), invoice(1, { code: 2, status: 539 }), invoice(2, { status: 539 })]), '1,2')
  t.equal(await read([invoice(1, { status: 0 }), cancellation(1, { status: 501 })], own), '1')
  await t.rejects(read([invoice(1), 'numero\n1\n']), /count the same document twice/)
})

await t.test('a person chooses among issuers, models and series', async (t) => {
  const files = [
    invoice(1),
    invoice(2, { series: 2 }),
    invoice(3, { model: 65 }),
    invoice(4, { model: 57 }),
    invoice(5, { issuer: '11222333000262', to: OWN }),
  ]
  await t.rejects(read(files), /Which CNPJ.*series 2.*model 65.*model 57.*11222333000262/)
  t.equal(await read(files, { series: '002' }), '2')
  t.equal(await read(files, { ask: async () => 2 }), '3')
  t.equal(await read(files, { model: '57' }), '4')
  t.equal(await read(files, { cnpj: '11.222.333/0002-62' }), '5')
  await t.rejects(read(files, { ask: async () => 5 }), /Which CNPJ/)
  await t.rejects(read([zip(month)], { series: '3' }), /Which CNPJ/)
  await t.rejects(read([1, 2].map((number) => invoice(number, { issuer: SUPPLIER, to: OWN }))), /Which CNPJ/)
  await t.rejects(read([invoice(1, { environment: 2 })]), /homologation: 1,/)
})

await t.test('damaged and oversized files are refused with their cause', async (t) => {
  /** Changes a field of each entry in the directory. */
  const patched = (offset: number, value: number, bytes = zip({ 'a.xml': invoice(1) })) => {
    for (const { index } of bytes.toString('latin1').matchAll(new RegExp(`PK${'\x01\x02'}`, 'g')))
      bytes.writeUInt32LE(value, index + offset)
    return bytes
  }
  const [flags, sum, size] = [8, 16, 24]
  const cases: [File, RegExp][] = [
    [invoice(1).slice(0, -12), /XML is damaged/],
    [invoice(1).replace('<nNF>1<', '<nNF>x<'), /ide\/nNF is 'x'/],
    [invoice(1).replace('\n', '<!DOCTYPE a [<!ENTITY b "c">]>'), /DOCTYPE/],
    [`<?xml version="1.0"?>${'<a>'.repeat(65)}`, /more than 64 levels/],
    [zip(month).subarray(0, -30), /zip is damaged/],
    [patched(sum, 1), /CRC-32/],
    [patched(flags, 0x80001), /password/],
    [patched(size, 10), /zip is damaged/],
    [patched(size, 2 ** 25), /more than 16 MiB/],
    [patched(size, 2 ** 30, zip(month)), /more than 8192 MiB/],
    [patched(size, 2 ** 27, workbook({ a: [[1]] })), /more than 64 MiB/],
    [zip({ a: zip({ b: zip({ c: zip(month) }) }) }), /more than 3 levels/],
    [workbook({ a: '<row r="1000000"><c r="XFD1000000"><v>1</v></c></row>' }), /5000000 cells/],
    [zip({}), /no file is an NF-e/],
  ]
  for (const [file, cause] of cases) await t.rejects(read([file]), cause)
  const list = listOf([zip({ ...month, '8.xml': '' })])
  await t.rejects(numbersOf(list), /XML is damaged/)
  t.equal(list.label, 'file0/8.xml')
})

await t.test('a report may have the usual titles, and a person picks any other', async (t) => {
  const report = (title: string) =>
    `Nota Fiscal;;\nEmpresa:;Aço;\n\nTipo;${title};Valor\nNF-e;7;1,50\n;;\nNF-e;8;2,00\nTotal;;3,50\n`
  for (const title of [
    'Nota Fiscal',
    'Nº NF',
    'nNF',
    'nCT',
    'NF-e',
    'Documento',
    'Núm. da Nota',
    'Invoice #',
  ])
    t.equal(await read([report(title)]), '7,8', title)
  await t.rejects(read([report('Controle')]), /Which column.*Tipo; Controle; Valor/)
  t.equal(await read([report('Controle')], { ask: async () => 1 }), '7,8')
  t.equal(await read([report('Controle')], { column: 'controle' }), '7,8')
  await t.rejects(read([report('Numero')], { column: 'other' }), /Which column/)
  await t.rejects(read(['Documento;Nota Fiscal\n1;2\n']), /Which column/)
  await t.rejects(read(['numero;Nota Fiscal\n1;2\n']), /may be the number/)
  t.equal(await read(['numero;Nota Fiscal\n1;2\n'], { column: 'Nota Fiscal' }), '2')
  t.equal(await read(['Empresa;Aço;Setor;Vendas\nNF;Valor\n1;2\n']), '1')
  t.equal(await read(['<Vendas>\nNota Fiscal\n1\n']), '1')
})

await t.test('a row of totals is no document, and a customer named Total has one', async (t) => {
  const rows = 'Cliente;Numero\na;7\nb;8\nc;9\n'
  for (const total of [
    'Total;',
    ';Total',
    'Total;3',
    'Soma;24',
    'Total geral;3 notas',
    'Total de notas: 3',
  ]) {
    const list = listOf([rows + total])
    t.strictSame([await numbersOf(list), list.rows - list.emptyRows], ['7,8,9', 3], total)
  }
  t.equal(await read([`${rows}Total;10`]), '7,8,9,10')
  t.equal(await read(['Cliente;Numero\na;1\nb;2\nTotal;3']), '1,2,3')
})

await t.test('a workbook is read like its CSV', async (t) => {
  const sales = [['Vendas'], [], ['Cliente', 'Nota\nFiscal'], ['a;"b"\nc', 7], [], ['d', '008'], ['Total', 2]]
  t.equal(await read([workbook({ Capa: [['Vendas']], Saídas: sales })]), '7,008')
  const both = workbook({ Entradas: [['NF'], [900]], Saídas: sales })
  await t.rejects(read([both]), /Which sheet.*Entradas; Saídas/)
  t.equal(await read([both], { sheet: 'saidas' }), '7,008')
  t.equal(await read([both], { ask: async () => 0 }), '900')
})

await t.test('one run serves each counter to which a person gives a group', async (t) => {
  const files = [zip({ ...month, 'other-series.xml': invoice(70, { series: 2 }) })]
  const counters = async () =>
    ['a', 'b'].map((branch) => ({ label: `nf/${branch}`, sequence: 'nf', company: '', branch }))
  const rowsWith = async (answers: Record<string, string>, picked: string[] = []) => {
    const found: string[] = []
    for await (const rows of listOf(files, {
      assignment: { namespace: 'shop', counters, answers, ask: async () => picked },
    }).read())
      found.push(...rows.map(({ branch, number }) => branch + number))
    return found.join()
  }
  t.equal(await rowsWith({}, ['nf/b', 'nf/a']), 'b1,b2,b3,b4,b5,b6,b7,a70')
  t.equal(await rowsWith({ [`invoices:${OWN}/55/2`]: 'nf/b' }), 'b70')
  await t.rejects(rowsWith({}), /Which counter.*series 1.*series 2.*nf\/a; nf\/b.*--answer invoices:/)
  await t.rejects(rowsWith({}, ['nf/a', 'nf/a']), /two groups/)
  await t.rejects(rowsWith({}, ['nf/c']), /'nf\/c' must name/)
  await t.rejects(rowsWith({ [`invoices:${SUPPLIER}/55/1`]: 'nf/a' }), /must name/, 'a supplier')
})
