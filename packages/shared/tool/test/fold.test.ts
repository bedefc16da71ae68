import t from 'tap'
import { displayWidth, fold, foldFor } from '../src/fold.ts'
import { fitTable, formatTable } from '../src/table.ts'

t.test('the width of a text is what a terminal shows', async (t) => {
  const texts = [
    'ação',
    'ac\u0327a\u0303o',
    '東京',
    '🔒🔒',
    'ｶﾞｷﾞ',
    'a\u0007b–c',
    '\u001b[1;31mação\u001b[0m',
  ]
  t.strictSame(texts.map(displayWidth), [4, 4, 4, 4, 4, 4, 4])
  t.equal(fold('東京 東京 東京', 10), '東京 東京\n東京')
})

t.test('a list item continues below its text', async (t) => {
  t.equal(fold('note  one two three four', 20), 'note  one two three\n      four')
  t.equal(fold('    - one two three four', 20), '    - one two three\n      four')
})

t.test('commands, quoted names and long words stay whole', async (t) => {
  for (const whole of [
    "tranca sequence gaps 'd'\\''água. Filial 2' --reason 'late, again' -n producao",
    'systemctl stop tranca && tranca node repair --config /etc/tranca/node.yml',
    'sudo tranca backup --out .',
    "'caixa d'água da filial de Manaus'",
    'k'.repeat(50),
  ])
    t.equal(fold(`Use the following one: ${whole}`, 24), `Use the following one:\n${whole}`)
  t.equal(
    fold('Run: tranca key show. It says why that is so.', 24),
    'Run: tranca key show. It\nsays why that is so.',
  )
  const indented = '  psql -X erp -c select | tranca sequence reconcile'
  t.equal(fold(indented, 24), indented)
})

t.test('only a terminal gets folded text, also if it reports no columns or very few', async (t) => {
  const text = 'word '.repeat(30).trim()
  const firstLine = (columns: number) => foldFor({ isTTY: true, columns }, text).indexOf('\n')
  t.equal(foldFor({ columns: 40 }, text), text)
  t.strictSame([0, 1, 40].map(firstLine), [79, 19, 39])
})

t.test('a table leaves out minor columns, then folds sentences, then becomes blocks', async (t) => {
  const columns = [
    { title: 'NAME' },
    { title: 'TOKEN', minorRank: 2 },
    { title: 'MODE', minorRank: 1 },
    { title: 'REASON', canFold: true },
  ]
  const rows = [['nota fiscal', '7', 'shared', 'the month is being closed']]
  t.strictSame(fitTable(columns, rows, 53), { text: formatTable(columns, rows), leftOut: [] })
  t.strictSame(fitTable(columns, rows, 52).leftOut, ['TOKEN'])
  t.strictSame(fitTable(columns, rows, 33), {
    text: 'NAME         REASON\nnota fiscal  the month is being\n             closed\n',
    leftOut: ['TOKEN', 'MODE'],
  })
  t.strictSame(fitTable(columns, rows, 28), {
    text: 'NAME    nota fiscal\nTOKEN   7\nMODE    shared\nREASON  the month is being\n        closed\n',
    leftOut: [],
  })
})

t.test('wide characters are aligned at a terminal, and count as one in a pipe', async (t) => {
  const [columns, rows] = [[{ title: 'NAME' }, { title: 'N' }], [['東京', '1']]]
  t.equal(fitTable(columns, rows, 80).text, 'NAME  N\n東京  1\n')
  t.equal(formatTable(columns, rows), 'NAME  N\n東京    1\n')
})
