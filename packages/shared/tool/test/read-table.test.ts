import t from 'tap'
import { readTable } from '../src/read-table.ts'
import { readUpload, TABLE_LIMITS } from '../src/saved/text.ts'

const decodeText = (bytes: Uint8Array) => readUpload(new File([Uint8Array.from(bytes)], 'f'), TABLE_LIMITS)

const titles = { name: ['name', 'nome'], last: ['last', 'ultimo'], branch: ['branch', 'filial'] } as const
const read = (text: string) =>
  readTable(text, titles, ['name', 'last']).map(({ line, cells }) => {
    return [line, cells.name, cells.last, cells.branch]
  })

t.test('tables as spreadsheets and ERPs save them', async (t) => {
  t.same(read('name,last\r\nnf,000123\r\n'), [[2, 'nf', '000123', '']])
  const excel =
    '\uFEFFNumera\u00e7\u00e3o em 30/11;;;\r\n;;;\r\nFilial;Nome;\u00daltimo\r\n0101;"nf";123\r\n;;\r\n0102; nf ;77\r\n'
  const wanted = [
    [4, 'nf', '123', '0101'],
    [6, 'nf', '77', '0102'],
  ]
  t.same(read(excel), wanted, 'semicolons, a mark, lines above the titles, empty lines, accents')
  t.same(read(await decodeText(Buffer.from(excel.slice(1), 'latin1'))), wanted, 'Windows-1252')
  const utf16 = Buffer.concat([Buffer.from([0xff, 0xfe]), Buffer.from(excel.slice(1), 'utf16le')])
  t.same(read(await decodeText(utf16)), wanted, 'UTF-16')
  t.same(read(await decodeText(Buffer.from(utf16).swap16())), wanted, 'UTF-16, the other way round')
  t.same(read(excel.replaceAll('\r\n', '\r')), wanted, 'ends of lines of an old Macintosh')
  t.same(read('sep=;\nname;last\nnf;12\n'), [[3, 'nf', '12', '']])
  t.same(read('last\tname\n\'0012\t"two\nlines"\n7\tb'), [
    [2, 'two\nlines', '0012', ''],
    [4, 'b', '7', ''],
  ])
  t.same(read('name;last\n'), [], 'no lines')
})

t.test('what is missing is named with its line', async (t) => {
  t.throws(() => read(''), /no line has the titles: expected at least name, last/)
  t.throws(() => read('a;b\n1;2\n'), /no line has the titles/)
  t.throws(() => read('Export\nnome;filial\nnf;1\n'), /line 2: the column "last" is missing/)
  t.throws(() => read('name;last\nnf;1\n"nf;2\n'), /line 3: a quote is missing/)
})
