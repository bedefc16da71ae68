// Needs: cluster
import t from 'tap'
import type { OpenRow } from '../src/api/numbers.ts'
import { SettlementProcess } from '../src/server/numbers/settlement-process.ts'
import { answered, playRestore, signIn, voided } from './incident.ts'

t.setTimeout(600_000)
const times = (count: number, counter: string): string[] => Array(count).fill(counter)
const { url, post, close } = await playRestore(t.testdir(), [...times(6, 'nf|'), 'report|'], times(2, 'nf|'))
t.teardown(close)
const admin = await signIn(url, 'ana')
const namespace = 'production'
const answers = { latest: 'yes', complete: 'yes', nothingNew: 'yes' }

/**
 * Starts a settlement (a comparison of the ERP's documents with the issued numbers) for files with these contents. The
 * returned function `plan` requests the proposed corrections, and uploads the files if the server asks for them.
 */
async function begin(contents: readonly string[], start: object) {
  const files = contents.map((text) => ({ name: 'a', size: Buffer.byteLength(text) }))
  const base64 = Buffer.from(contents.join('')).toString('base64')
  const { id } = await admin('start', { namespace, files, isInteractive: true, showsColumns: true, ...start })
  const plan = async (body: object = {}) => {
    const reply = await admin('plan', { id, ...body })
    return reply.offset === undefined ? reply : admin('plan', { id, ...body, offset: 0, base64 })
  }
  const apply = async () => admin('apply', { id, version: (await plan({ answers })).version })
  return { id, plan, apply }
}

const gapsOf = async (status: string) =>
  (await admin(`open?status=${status}`)).rows.flatMap((row: OpenRow) =>
    'gap' in row ? [[row.name, Number(row.gap.from), Number(row.gap.to), row.gap.filing?.protocol]] : [],
  )

const rows = [
  ...[1, 2, 3, 4].map((number) => `${number};1;Autorizada`),
  '301;2;Autorizada',
  '302;2;Autorizada',
]
const report = `Numero;Serie Docto.;Situação\n${rows.join('\n')}\n5;1;Em análise\n`

await t.test(
  'a caller that is not interactive is refused a doubtful column, until it names it',
  async (t) => {
    const planOf = async (start: object) => {
      const options = { name: 'report', cnpj: '1', ...('columns' in start && { series: '1' }) }
      const { id, plan } = await begin([report], { isInteractive: false, options, ...start })
      await admin('upload', { id, file: 0, offset: 0, base64: Buffer.from(report).toString('base64') })
      return plan()
    }
    t.match(await planOf({}), { status: 422, detail: /Serie Docto\. \(1, 2\), which may be the series/ })
    t.match(await planOf({ columns: { series: 'Serie Docto.' }, statuses: { 'Em análise': 'document' } }), {
      lastNumbers: [{ known: '0000005' }],
      warnings: [/^The field "CNPJ of the issuer" has no effect/],
    })
    t.has(await admin('start', { namespace, columns: { color: 'a' } }), { status: 400, field: 'columns' })
    t.has(await admin('start', { namespace, statuses: { a: 'b' } }), { status: 400, field: 'statuses' })
  },
)

await t.test('a report with two series moves the counter only as far as the chosen one', async (t) => {
  const { plan, apply } = await begin([report], { options: { name: 'report' } })
  const { columns } = await plan()
  t.has(columns.roles, [
    { role: 'number', picked: 1 },
    { role: 'status', picked: 3 },
    { role: 'series', picked: 0 },
  ])
  t.strictSame(columns.options[1], { title: 'Serie Docto.', examples: ['1', '2'] })
  t.match(columns.doubts, [{ at: 2, text: /may be the series/ }])
  t.match((await plan({ picked: [1, 3, 0] })).choice.options[0], /^Serie Docto/, 'the doubt is still open')
  t.equal((await plan({ picked: [1] })).choice.options[2], 'series')
  t.match((await plan({ picked: [3] })).choice.options, ['1', '2', /one numbering/])
  t.match((await plan({ picked: [1] })).choice.question, /unknown status 'Em análise'/)
  const { lastNumbers, fileNotes, notes } = await plan({ picked: [1] })
  t.match({ lastNumbers, fileNotes }, { lastNumbers: [{ known: '0000005' }], fileNotes: [/^Columns: /] })
  t.match(notes.shown.find(({ code }: { code: string }) => code === 'unselected').text, /: 2\.$/)
  await apply()
  t.strictSame(await post(['report|']), ['report||0000006'])
})

await t.test('a person takes the number from another column, and chooses one of two models', async (t) => {
  const table = 'Numero;Ref;Modelo\n900;1;55\n901;2;55\n902;40;65\n'
  const { plan } = await begin([table], { options: { name: 'nf' } })
  t.has((await plan()).columns.roles, [
    { picked: 1 },
    { picked: 0 },
    { picked: 0 },
    { role: 'model', picked: 3 },
  ])
  t.match((await plan({ picked: [2] })).choice.options, ['55', '65', /one numbering/])
  t.match(await plan({ picked: [2] }), { lastNumbers: [{ known: '0000040' }] })
})

await t.test(
  'of canceled, rejected and voided invoices, only the rejected ones are left to declare',
  async (t) => {
    // The tax authority's status code for each invoice number: 100 is authorized, 101 canceled, and 225 rejected. The
    // restored backup knows the numbers up to 6.
    const statuses = { 1: 100, 2: 101, 3: 225, 5: 100, 6: 100, 7: 225 }
    const invoices = Object.entries(statuses).map(([number, status]) => answered(Number(number), status))
    const { apply } = await begin([...invoices, voided(4), voided(8)], { options: { name: 'nf' } })
    const { after } = await apply()
    t.has(after.open, { total: 1, shown: [{ code: 'rejected', unsent: { from: '0000003', to: '0000003' } }] })
    const { unsent } = after.open.shown[0]
    const declare = { op: 'sequence.declareLost', ...unsent, owner: 'ana', reason: 'it was never authorized' }
    t.equal((await (await signIn(url, 'rui'))('../command', declare)).status, 403)
    t.has(await admin('../command', declare), { count: 1 })
    t.strictSame((await gapsOf('open')).sort(), [
      ['nf', 3, 3, undefined],
      ['nf', 7, 7, undefined],
    ])
    t.strictSame((await gapsOf('closed')).sort(), [
      ['nf', 4, 4, '135260000000004'],
      ['nf', 8, 8, '135260000000008'],
    ])
    t.strictSame(await post(['nf|']), ['nf||0000009'])
  },
)

await t.test('a process that runs out of memory gives a refusal that says so', async (t) => {
  const start = { namespace, options: {}, files: [], ageMs: 0, isInteractive: false }
  const settlement = new SettlementProcess('ana', start, 32)
  t.teardown(() => settlement.end())
  // This input needs several times the 32 MiB of heap that the settlement process has.
  const answers = { many: Array.from({ length: 3_000_000 }, () => ({})) } as never
  const input = { answers, language: 'en', chunk: undefined, picked: undefined } as const
  await t.rejects(settlement.call('plan', input, { request: () => new Promise(() => undefined) }), {
    status: 422,
    message: 'outOfMemory',
  })
})
