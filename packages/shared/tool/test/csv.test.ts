import t from 'tap'
import { formatCsv, parseCsv } from '../src/csv.ts'
import { readTable } from '../src/read-table.ts'

t.test('what is written is read again', async (t) => {
  const rows = [
    ['name', 'value'],
    ['plain', '000001'],
    ['a,b', 'says "no"'],
    ['two\r\nlines', ''],
    ["'quoted'", '-'],
  ]
  const read = readTable(formatCsv(rows[0]!, rows.slice(1)), { name: ['name'], value: ['value'] }, ['name'])
  t.same(
    read.map(({ cells }) => [cells.name, cells.value]),
    rows.slice(1),
  )
  t.equal(formatCsv(['name'], [['=1+1'], [-5]]), "name\r\n'=1+1\r\n-5\r\n", 'no formula for a spreadsheet')
  t.equal(formatCsv(['a'], [[1.5], [-1.5], ['1.5']], ';'), 'a\r\n"1,5"\r\n"-1,5"\r\n1.5\r\n', 'as in Brazil')
})

t.test('what spreadsheets and editors make of it', async (t) => {
  t.same(parseCsv('\uFEFFa,b\n1, 2 \n'), [
    ['a', 'b'],
    ['1', '2'],
  ])
  t.same(parseCsv('a,b\r\n\r\n,\r\n1,2'), [
    ['a', 'b'],
    ['1', '2'],
  ])
  t.same(parseCsv('a,\n'), [['a', '']])
  t.same(parseCsv('a,b,'), [['a', 'b', '']], 'a last cell that is empty, without an end of line')
  t.same(parseCsv(''), [])
})

t.test('a quote inside a bare cell is text, and spaces around quotes do not count', async (t) => {
  t.strictSame(parseCsv('Tubo 3/4",1\nTubo 1/2", "a,b" \n"""x"",y",2'), [
    ['Tubo 3/4"', '1'],
    ['Tubo 1/2"', 'a,b'],
    ['"x",y', '2'],
  ])
  t.strictSame(parseCsv('a\t\t"b"\t\tc\n\t1', '\t'), [
    ['a', '', 'b', '', 'c'],
    ['', '1'],
  ])
})

t.test('a quote that is missing is an error', async (t) => {
  t.throws(() => parseCsv('a,b\n"1,2\n'), /line 2: a quote is missing/)
  t.throws(() => parseCsv('a,b\n"1,2\n"3",4\n'), /line 2: a quote is missing/, 'it does not swallow a line')
  t.throws(() => parseCsv('a,b\n"1,"2"\n'), /line 2: a quote is missing/, 'nor a cell')
  const large = 'a ""b"",\n'.repeat(200_000)
  t.throws(() => parseCsv(`a\n"${large}`), /line 2: a quote is missing/, 'however large the file is')
  t.equal(parseCsv(`"${large}"`)[0]![0]!.length, large.replaceAll('""', '"').length)
})
