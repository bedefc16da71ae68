import { Readable } from 'node:stream'
import { gzipSync } from 'node:zlib'
import { unzipSync, zipSync } from 'fflate'
import t from 'tap'
import { DocumentList, type DocumentListOptions } from '../src/document-list.ts'
import { inMemory } from '../src/documents/source.ts'
import { xlsxSheets } from '../src/documents/workbook.ts'
import { Random } from '../src/random.ts'
import { FileError } from '../src/saved/text.ts'
import { SentenceError } from '../src/sentences.ts'
import { invoice, OWN, workbook, zip } from './document-samples.ts'

type Files = Readonly<Record<string, string | Buffer>>

function listOf(files: Files, options?: DocumentListOptions): DocumentList {
  const inputs = Object.entries(files).map(([label, file]) => ({
    label,
    chunks: Readable.from([Buffer.from(file)]),
    isPipe: false,
  }))
  return new DocumentList(inputs, options)
}

async function numbersOf(list: DocumentList): Promise<string> {
  const numbers: string[] = []
  for await (const rows of list.read()) numbers.push(...rows.map(({ number }) => number))
  return numbers.filter(Boolean).join()
}

const read = (file: string | Buffer, options?: DocumentListOptions) => numbersOf(listOf({ file }, options))
const bytesOf = (text: string) => Buffer.from(text, 'latin1')
const partsOf = (archive: Buffer): Files =>
  Object.fromEntries(Object.entries(unzipSync(archive)).map(([name, part]) => [name, Buffer.from(part)]))

/** A workbook with a chart sheet, shared strings, and the styles General, date, time, zero-padded and custom date. */
function fullWorkbook(rows: string, { isStrict = false, properties = '' } = {}): Buffer {
  const types = isStrict
    ? 'http://purl.oclc.org/ooxml/officeDocument/relationships'
    : 'http://schemas.openxmlformats.org/officeDocument/2006/relationships'
  const relations = ['chartsheet', 'worksheet', 'sharedStrings', 'styles'].map(
    (type) => `<Relationship Id="${type}" Type="${types}/${type}" Target="/xl/${type}.xml"/>`,
  )
  return zip({
    'xl/workbook.xml': `<workbook xmlns:r="${types}"><workbookPr ${properties}/><sheets>
      <sheet name="Chart 1" r:id="chartsheet"/><sheet name="Notas" r:id="worksheet"/></sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': `<Relationships>${relations.join('')}</Relationships>`,
    'xl/chartsheet.xml': '<chartsheet/>',
    'xl/worksheet.xml': `<worksheet><sheetData>${rows}</sheetData></worksheet>`,
    'xl/sharedStrings.xml': `<sst><si><r><t>Nú</t></r><r><t>mero</t></r><rPh><t>x</t></rPh></si><si/>
      <si><t><![CDATA[009]]>_x000D_</t></si></sst>`,
    'xl/styles.xml': `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="&quot;dy&quot;000"/>
      <numFmt numFmtId="165" formatCode="[$-416]dd/mm/yyyy;@"/></numFmts>
      <cellXfs>${[0, 14, 20, 164, 165].map((id) => `<xf numFmtId="${id}"/>`).join('')}</cellXfs></styleSheet>`,
  })
}

const cell2003 = (value: string | number, attributes = '') =>
  `<Cell ${attributes}><Data ss:Type="${typeof value === 'number' ? 'Number' : 'String'}">${value}</Data></Cell>`

function workbook2003(sheets: Readonly<Record<string, string>>): string {
  const space = 'urn:schemas-microsoft-com:office:spreadsheet'
  const all = Object.entries(sheets).map(
    ([name, rows]) => `<Worksheet ss:Name="${name}"><Table>${rows}</Table></Worksheet>`,
  )
  return `<?xml version="1.0"?>\n<Workbook xmlns="${space}" xmlns:ss="${space}">${all.join('')}</Workbook>`
}

const sales2003 = `<Row>${cell2003('Saídas', 'ss:MergeAcross="2"')}</Row>
  <Row ss:Index="3">${cell2003('Cliente')}${cell2003('Valor')}${cell2003('Número')}</Row>
  <Row>${cell2003('a', 'ss:MergeDown="1"')}${cell2003(50)}${cell2003('007')}</Row>
  <Row>${cell2003(60, 'ss:Index = "2"')}${cell2003(8)}</Row><Row ss:Span="1"/>
  <Row>${cell2003('b', 'ss:MergeAcross="1"')}<Cell><ss:Data ss:Type="String"><B>1</B><![CDATA[0]]></ss:Data>
  <Comment><ss:Data>99</ss:Data></Comment></Cell></Row>`

await t.test('a chart sheet, a time of day, CDATA and cells without an address lose no row', async (t) => {
  const rows = `<row><c t="inlineStr"><is><t>Hora</t></is></c><c t="s"><v>0</v></c></row>
    <row><c t="d"><v>10:30:00</v></c><c><v>7</v></c></row>
    <row r="5"><c r="A5" s="2"><v>0.5</v></c><c><v><![CDATA[8]]></v></c></row>
    <row><c r="B6" t="s"><v>2</v></c></row>`
  for (const isStrict of [false, true]) t.equal(await read(fullWorkbook(rows, { isStrict })), '7,8,009')
})

await t.test('each type of cell has its text', async (t) => {
  const cases = [
    ['<c s="1"><v>46327</v></c>', '2026-11-01'],
    ['<c s="4"><v>46327.4375</v></c>', '2026-11-01T10:30:00'],
    ['<c s="1"><v>44865</v></c>', '2026-11-01', 'date1904="1"'],
    ['<c t="d"><v>2026-11-01T00:00:00.000Z</v></c>', '2026-11-01'],
    ['<c s="3"><v>1.2E3</v></c>', '1200'],
    ['<c><v>1234567890123456</v></c>', '1.234567890123456e+15'],
    ['<c t="str"><f>A9&amp;1</f><v>01</v></c>', '01'],
    ['<c t="inlineStr"><v>5</v><is><t>5</t></is></c>', '5'],
    ['<c t="b"><v>1</v></c>', 'true'],
    ['<c t="e"><v>#N/A</v></c>', ''],
  ]
  for (const [cell, text, properties] of cases) {
    const [sheet] = await xlsxSheets(
      inMemory(fullWorkbook(`<row>${cell}<c><v>1</v></c></row>`, { properties })),
    )
    t.equal(String((await sheet!.csv().next()).value), `"${text}";"1"\n`, cell!)
  }
})

await t.test('a workbook that would lose a value is refused', async (t) => {
  for (const cells of [
    '<c t="s"><v>3</v></c>',
    '<c r="A0"><v>1</v></c>',
    '<c><v>1</v></c><c r="A1"><v>2</v></c>',
  ])
    await t.rejects(read(fullWorkbook(`<row>${cells}</row>`)), /sheet 'Notas' has a damaged cell/, cells)
  const parts = partsOf(workbook({ a: [['NF'], [1]], b: [['NF'], [2]] }))
  const { 'xl/worksheets/sheet1.xml': second, ...rest } = parts
  await t.rejects(read(zip(rest)), /sheet 'b' is missing/)
  await t.rejects(read(zip({ ...parts, 'xl/worksheets/SHEET0.xml': second! })), /SHEET0.xml twice/)
})

await t.test("Excel's XML format of 2003 is read like any workbook", async (t) => {
  const one = workbook2003({ Notas: sales2003 })
  for (const encoding of ['utf8', 'latin1', 'utf16le'] as const)
    t.equal(
      await read(Buffer.from(encoding === 'utf16le' ? `\uFEFF${one}` : one, encoding)),
      '007,8,10',
      encoding,
    )
  const lines: number[] = []
  for await (const rows of listOf({ one }).read())
    lines.push(...rows.filter(({ number }) => number).map(({ line }) => line))
  t.strictSame(lines, [4, 5, 8])
  const two = workbook2003({
    'P&amp;D': `<Row>${cell2003('NF')}</Row><Row>${cell2003(900)}</Row>`,
    Saídas: sales2003,
  })
  await t.rejects(read(two), /Which sheet.*P&D; Saídas/)
  t.equal(await read(bytesOf(two), { sheet: 'saidas' }), '007,8,10')
  await t.rejects(read(one.slice(0, one.lastIndexOf('<Row>'))), /XML is damaged/)
  t.equal(await read(zip({ '1.xml': invoice(1), 'report.xml': one }), { cnpj: OWN }), '1')
})

const office = bytesOf('\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1\0\0')
const archives = {
  'a.rar': bytesOf('Rar!\x1a\x07\x01\0'),
  'a.7z': bytesOf("7z\xbc\xaf'\x1c\0\x04"),
  'a.xml.gz': gzipSync(invoice(2)),
  'a.z01': Buffer.concat([bytesOf('PK\x07\x08'), zip({ '2.xml': invoice(2) })]),
  'last-part.zip': zip({ '2.xml': invoice(2) }).subarray(40),
  'empty.zip': '',
}

await t.test('a file of another format is refused with what it is', async (t) => {
  const ods = zipSync({ mimetype: bytesOf('application/vnd.oasis.opendocument.spreadsheet') }, { level: 0 })
  const cases: [string | Buffer, RegExp][] = [
    [Buffer.from(ods), /\(\.ods\): save it as/],
    [office, /Excel 97-2003/],
    [Buffer.concat([office, Buffer.from('EncryptedPackage', 'utf16le')]), /without a password/],
    [zip({ 'xl/workbook.bin': '\0' }), /\(\.xlsb\): save it as/],
    ['<html xmlns:x="urn:schemas-microsoft-com:office:excel"><table><tr><td>1', /web page/],
    ['<TABLE border=1>\n<tr><td>NF</td></tr>', /web page/],
    ['%PDF-1.4', /this is a PDF/],
  ]
  for (const [file, cause] of cases) await t.rejects(read(file), cause)
  for (const [name, file] of Object.entries(archives))
    await t.rejects(numbersOf(listOf({ [name]: file })), /archive other than zip/, name)
  const beside = listOf({ 'a.pdf': '%PDF-1.4', 'a.csv': 'numero\n1\n' })
  await t.rejects(numbersOf(beside), /this is a PDF/)
  t.equal(beside.label, 'a.pdf')
  t.equal(await numbersOf(listOf({ 'table.zip': 'numero\n1\n' })), '1')
})

await t.test('an archive of another kind in a zip or folder is named', async (t) => {
  const files = { '1.pdf': '%PDF-1.4', '._a.zip': '\0\x05', ...archives, '1.xml': invoice(1) }
  const path = t.testdir(files)
  const folder = { label: path, path, isFolder: true, isPipe: false, chunks: Readable.from([]) }
  for (const list of [
    listOf({ month: zip(files) }, { cnpj: OWN }),
    new DocumentList([folder], { cnpj: OWN }),
  ]) {
    t.equal(await numbersOf(list), '1')
    t.match(list.notes.join('\n'), /archives that were not read.*: 6, such as /)
  }
  const alone = listOf({ month: zip({ '1.pdf': '%PDF-1.4', ...archives }) })
  await t.rejects(numbersOf(alone), /archive other than zip/)
  t.equal(alone.label, 'month/a.rar')
})

const zipOf = (...numbers: number[]) =>
  zip(Object.fromEntries(numbers.map((number) => [`${number}.xml`, invoice(number)])))

await t.test('a zip is read whole or refused', async (t) => {
  // Some zip tools truncate the count of entries to 16 bits. A small archive with too low a count simulates that fault.
  for (const count of [0, 2]) {
    const miscounted = zipOf(1, 2, 3)
    for (const fromEnd of [12, 14]) miscounted.writeUInt16LE(count, miscounted.length - fromEnd)
    await t.rejects(read(miscounted), new RegExp(`more files than the ${count} that`))
    await t.rejects(read(zip({ 'inner.zip': miscounted })), /more files than/)
  }
  const stored = (number: number) => zipSync({ 'a.xml': Buffer.from(invoice(number)) }, { level: 0 })
  for (const second of [stored(2), zip({})])
    await t.rejects(read(Buffer.concat([stored(1), second])), /zips were joined/)
  await t.rejects(read(Buffer.concat([zipOf(1), zipOf(2, 3)])), /zip is damaged/)
  const sameNames = bytesOf(zipOf(1, 2).toString('latin1').replaceAll('2.xml', '1.xml'))
  t.equal(await read(sameNames), '1,2')
  const commented = Buffer.concat([zipOf(1, 2).subarray(0, -2), bytesOf('\x03\0abc')])
  t.equal(await read(commented), '1,2')
})

await t.test('an unexpected exception becomes a refusal of its file', async (t) => {
  const source = { size: 9, read: () => Promise.reject(new TypeError('x is undefined')) }
  const list = new DocumentList([
    { label: 'a.zip', chunks: Readable.from([zipOf(1)]), source, isPipe: false },
  ])
  const error = await numbersOf(list).catch((thrown: SentenceError) => thrown)
  t.match(
    (error as SentenceError).sentence?.in('pt-BR', String),
    /^não é possível ler o arquivo \(x is undefined\)/,
  )
  t.equal(list.label, 'a.zip')
})

await t.test(
  'a damaged file is read or refused for a known cause, and a damaged zip loses nothing',
  async (t) => {
    const random = new Random(1)
    const damaged = (file: string | Buffer): Buffer => {
      const bytes = Buffer.from(file)
      const at = random.below(bytes.length)
      const added = Buffer.from(
        Array.from({ length: random.below(3) }, () => random.pick([0, 255, random.below(128)])),
      )
      const removed = random.pick([added.length, added.length, 1, random.below(40), bytes.length])
      return Buffer.concat([bytes.subarray(0, at), added, bytes.subarray(at + removed)])
    }
    const xlsx = fullWorkbook('<row><c t="s"><v>0</v></c></row><row r="2"><c r="A2" s="3"><v>7</v></c></row>')
    const parts = partsOf(xlsx)
    const samples: Record<string, () => Buffer> = {
      csv: () => damaged('Cliente;Número\r\n"a";7\r\nb;8\r\nTotal;2\r\n'),
      invoice: () => damaged(invoice(1)),
      workbook2003: () => damaged(workbook2003({ Notas: sales2003 })),
      xlsxPart: () => {
        const name = random.pick(Object.keys(parts))
        return zip({ ...parts, [name]: damaged(parts[name]!) })
      },
      xlsx: () => damaged(xlsx),
      zip: () => damaged(zipOf(1, 2, 3)),
    }
    const whole: Record<string, string> = { xlsx: '7', zip: '1,2,3' }
    for (const [format, sample] of Object.entries(samples)) {
      const faults: string[] = []
      for (let round = 0; round < 100; round++) {
        try {
          const numbers = await read(sample(), { cnpj: OWN })
          if (numbers !== (whole[format] ?? numbers)) faults.push(`${round}: read ${numbers}`)
        } catch (error) {
          const code = error instanceof SentenceError ? error.sentence?.code : undefined
          const isKnown = error instanceof FileError || (code !== undefined && code !== 'unreadable')
          if (!isKnown) faults.push(`${round}: ${error}`)
        }
      }
      t.strictSame(faults, [], format)
    }
  },
)
