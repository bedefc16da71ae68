import t from 'tap'
import { QueryOutput } from '../src/query-output.ts'
import { readList, readTable } from '../src/read-table.ts'

const columns = {
  titles: { number: /^number$/, branch: /^branch$/ },
  main: 'number',
  mainTitle: 'number',
  otherMainTitles: /_cod$/,
  wholeTitles: ['number', 'branch'],
  isValue: (text: string) => /^\d+$/.test(text),
} as const

async function read(input: string | Buffer, { isPipe = true, size = 1_000 } = {}) {
  const bytes = Buffer.from(input)
  async function* chunks() {
    for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size)
  }
  const output = new QueryOutput<'number' | 'branch'>(columns)
  const rows: string[] = []
  for await (const some of output.read(chunks(), 'x', isPipe)) {
    rows.push(...some.map(({ branch = '-', number }) => `${branch}/${number}`))
  }
  return { rows, isComplete: output.isComplete }
}

await t.test('the forms of psql, mysql and sqlcmd give the same rows', async (t) => {
  const forms: [string, boolean][] = [
    [' branch | number \n--------+--------\n 01     |      7\n        |     12\n(2 rows)\n\n', true],
    ['branch|number\n01|7\n|12\n(2 linhas)\n', true],
    ['branch,number\n01,7\n,12\n', false],
    ['Time: 0.1 ms\n┌──┬──┐\n│ branch │ number │\n├──┼──┤\n│ 01 │ 7 │\n│ │ 12 │\n└──┴──┘\n(2 rows)\n', true],
    ['branch\tnumber\n01\t7\nNULL\t12\n', false],
    ['+----+----+\n| branch | number |\n+----+----+\n| 01 |  7 |\n| NULL | 12 |\n+----+----+\n', true],
    [
      "Changed database context to 'erp'.\r\nbranch number     \r\n------ -----------\r\n01               7\r\n                12\r\n\r\n(2 rows affected)\r\n",
      true,
    ],
    ['branch number\n------ ------\n01 7\nNULL 12\n\n(2 row(s) affected)\n', true],
    ['branch;number\n------;------\n01;7\n;12\n\n(2 linhas afetadas)\n', true],
    ['Invoices\n\n"note";"Number";"Branch"\n"a\nb";"7";"01"\n;12;\n', false],
    ['branch|number\n01|7\n(1 row)\nbranch|number\n|12\n(1 row)\n', true],
    ['branch|number\n01|7\nbranch|number\n|12\n(1 row)\n', false],
    [
      '\nBR NUMBER\n-- ------\n01      7\n\n\fBR NUMBER\n-- ------\n       12\n\n2 linhas selecionadas.\n\nSQL> exit\n',
      true,
    ],
    [
      'BRANCH\t NUMBER\n-------- ------\n01\t      7\n\t     12\n\n2 rows selected.\n\nDisconnected from Oracle 19c\n',
      true,
    ],
    ['branch za1_cod\n------ -------\n01     7      \n       12     \n\n(2 rows affected)\n', true],
    [
      'branch number\n------ ------\n01     7     \n       12    \n(2 rows affected)\n\nCompletion time: 2026-01-02T09:00:00\n',
      true,
    ],
    ['BEGIN\nbranch|number\n01|7\n|12\n(2 rows)\nTempo: 1,026 ms\nCLOSE CURSOR\nCOMMIT\n', true],
    ['Timing is on.\nbranch,number\n01,7\n,12\nTime: 0.5 ms\nCOMMIT\n', false],
    ['┌────┬────┐\n│ branch │ number │\n├────┼────┤\n│ 01 │ 7 │\n│    │ 12 │\n└────┴────┘\n', true],
    ['| branch | number |\n|--------|--------|\n| 01     | 7      |\n|        | 12     |\n', false],
    ["'branch','number'\n'01',7\nNULL,12\n", false],
    ['branch;number\n="01";"=""7"""\n;="12"\n', false],
  ]
  for (const [text, isComplete] of forms)
    t.strictSame(await read(text), { rows: ['01/7', '/12'], isComplete }, text)
})

await t.test('the statements that mysql -vv repeats are no rows, and each needs its count', async (t) => {
  const echo = `--------------\nSELECT\n${'number\n'.repeat(300)}FROM invoice\n--------------\n\n`
  const result = `${echo}number\n7\n12\n2 rows in set\n\n`
  const rows = ['-/7', '-/12']
  const forms: [string, string[], boolean][] = [
    [result, rows, true],
    [`${echo}Query OK, 0 rows affected\n\n${result}${echo}Empty set\n\n${result}`, [...rows, ...rows], true],
    [`${echo}Empty set\n\n`, [], true],
    [echo, [], false],
    [result + echo, rows, false],
    [echo + result, rows, false],
    [`${echo}number\n7\n12\n`, rows, false],
  ]
  for (const [text, rows, isComplete] of forms) t.strictSame(await read(`${text}Bye\n`), { rows, isComplete })
  await t.rejects(read(result.replace('12\n', '')), /line 308: the query had 2 rows, and 1/)
})

await t.test('one column may have any title, or none', async (t) => {
  for (const text of [
    '7\n12\n',
    'BEGIN\n7\n12\nCOMMIT\n',
    'c5_num\n7\n12\n',
    ' ?column? \n----------\n  7\n\n 12\n(3 rows)\n',
  ]) {
    t.strictSame((await read(text)).rows, ['-/7', '-/12'], text)
  }
})

await t.test('an output that is cut, or is none, is refused with its cause', async (t) => {
  const cases: [string, RegExp][] = [
    [' number \n--------\n 7\n', /ends after line 3 without its count/],
    ['+---+\n| number |\n+---+\n| 7 |\n', /ends after line 4/],
    ['number\n7\n1', /breaks off in line 3/],
    ['number\n7\n(2 rows)\n', /line 3: the query had 2 rows, and 1 have arrived/],
    ['branch,number\n01,7\nMsg 1205\n', /line 3: 'Msg 1205' has 1 cells, expected 2/],
    ['branch,number\n01,4,711\n', /has 3 cells/],
    ['branch,number\n"01,7\n', /line 2: a quote is missing/],
    ['01|7\n02|8\n', /no line has the title.*sqlite3 with -header/],
    ['<table border="1">\n  <tr>\n', /line 1: this is HTML/],
    ['[{"branch":"01","number":7}]\n', /line 1: this is HTML, XML or JSON/],
    [
      'branch amount\n------ ------\n01     7\n',
      /line 1: none of the titles branch, amount names the column "number"/,
    ],
    ['branch,amount\n01,7\n', /none of the titles branch, amount/],
    [
      'BR NUMBER\n-- ------\n01      7\n\nBR NUMBER\n-- ------\n01      8\n\n3 rows selected.\n',
      /had 3 rows, and 2/,
    ],
    ['number\n7\n(1 row)\nERROR:  relation "b" does not exist\n', /line 4: the query has failed: ERROR/],
    ['ERRO:  a relação "b" não existe\n', /line 1: the query has failed/],
    ['number\n7\n(1 row)\namount\n8\n(1 row)\n', /line 4: a result with other titles/],
    ['-[ RECORD 1 ]\nnumber | 7\n', /turn off the expanded output/],
    ['number,Number\n1,2\n', /mean the same/],
  ]
  for (const [text, cause] of cases) await t.rejects(read(text), cause, text)
  t.strictSame(await read(''), { rows: [], isComplete: false })
  t.strictSame(
    (await read('number\n7\n1', { isPipe: false })).rows,
    ['-/7', '-/1'],
    'an editor may save a file so',
  )
})

await t.test('no row depends on where the pieces of a long input end', async (t) => {
  const numbers = Array.from({ length: 9_000 }, (_, at) => at)
  for (const end of ['\n', '\r\n', '\r']) {
    const text = ['note;branch;number', ...numbers.map((n) => `"a${end}ç";São;${n}`), ''].join(end)
    const wide = Buffer.from(`\uFEFF${text}`, 'utf16le')
    for (const bytes of [Buffer.from(text), Buffer.from(text, 'latin1'), wide, Buffer.from(wide).swap16()]) {
      t.strictSame(
        (await read(bytes, { size: 4_099 })).rows,
        numbers.map((n) => `São/${n}`),
      )
    }
  }
})

await t.test('one encoding holds for all pieces of a long input', async (t) => {
  const numbers = Array.from({ length: 9_000 }, (_, at) => at + 1)
  const rule = '─'.repeat(3_000)
  const box = (count: number) =>
    [
      `┌────────┬${rule}┐`,
      '│ number │ note │',
      `├────────┼${rule}┤`,
      ...numbers.slice(0, count).map((n) => `│ ${String(n).padEnd(6)} │ abcd │`),
      `└────────┴${rule}┘`,
      '',
    ].join('\r\n')
  for (const count of [300, 1_400, 9_000]) {
    const { rows } = await read(Buffer.from(`\uFEFF${box(count)}`, 'utf16le'), { size: 4_099 })
    t.equal(rows.length, count, 'sqlite3 -box, saved by PowerShell')
  }
  const plain = numbers.map((n) => `branch01;${n}\n`).join('')
  const branchesOf = async (bytes: Buffer) =>
    new Set((await read(bytes, { size: 4_099 })).rows.map((row) => row.split('/')[0]))
  for (const encoding of ['utf8', 'latin1'] as const) {
    const bytes = Buffer.from(`branch;number\n${plain}saída;1\n${plain}IRMÃ´S;2\n`, encoding)
    t.strictSame([...(await branchesOf(bytes))], ['branch01', 'saída', 'IRMÃ´S'], encoding)
  }
  const mixed = Buffer.concat([
    Buffer.from(`branch;number\nSão;1\n${plain}`),
    Buffer.from('São;2\n', 'latin1'),
  ])
  await t.rejects(branchesOf(mixed), /:9003: this is not UTF-8 text/)
})

await t.test('a line or a table with too many cells is refused before it is parsed', async (t) => {
  const table = (body: string) => () => readTable(`a,b\n1,2\n${body}`, { a: ['a'], b: ['b'] }, ['a', 'b'])
  t.throws(table(','.repeat(16_000_000)), /line 3: too many cells, expected at most 16384/)
  t.throws(table(`${','.repeat(9_999)}\n`.repeat(300)), /too many cells, expected at most 2500000/)
  t.throws(() => readList(';'.repeat(20_000)), /line 1: too many cells/)
  await t.rejects(read(`number,b\n${','.repeat(2_000_000)}`, { size: 65_536 }), /too large/)
})
