// Needs: cluster
import { reconcile } from '@tranca/client'
import t from 'tap'
import type { CounterRow, FoundNumber, OpenRow } from '../src/api/numbers.ts'
import { uploadLimits } from '../src/api/settlement.ts'
import { openRows } from '../src/server/numbers/open-rows.ts'
import { invoice, listOf, playIncident, signIn } from './incident.ts'

t.setTimeout(600_000)
const { url, documents, asErp, postAll, close } = await playIncident(t.testdir())
t.teardown(close)

const [admin, keyUser, viewer] = await Promise.all([
  signIn(url, 'ana'),
  signIn(url, 'rui'),
  signIn(url, 'eva'),
])
const namespace = 'production'
const answers = { latest: 'yes', complete: 'yes', nothingNew: 'yes' }

async function upload(ask: typeof admin, contents: readonly Buffer[], options = {}): Promise<string> {
  const files = contents.map(({ length: size }, at) => ({ name: `list-${at}.txt`, size }))
  const { id } = await ask('start', { namespace, files, options })
  for (const [file, bytes] of contents.entries()) {
    // An odd size cuts lines and characters.
    for (let offset = 0; offset < bytes.length; offset += 101)
      await ask('upload', { id, file, offset, base64: bytes.toString('base64', offset, offset + 101) })
  }
  return id
}
const openKinds = async () => (await viewer('open?status=open')).rows.map(({ kind }: OpenRow) => kind)

await t.test('roles, the limit of size, and one settlement at a time', async (t) => {
  t.equal((await viewer('start', { namespace })).status, 403)
  t.has(await admin('start', { namespace, files: [{ name: 'a', size: uploadLimits.keptSizeMax + 1 }] }), {
    status: 413,
    type: 'tooLarge',
  })
  t.has(await admin('start', { namespace, files: [{ name: 'a', size: -1 }] }), {
    status: 400,
    field: 'files.size',
  })
  const { id } = await keyUser('start', { namespace, files: [{ name: 'a', size: 2 }] })
  t.has(
    await keyUser('upload', { id, file: 0, offset: 0, base64: 'AAAA' }),
    { type: 'wrongSize' },
    'more than was announced',
  )
  t.has(await keyUser('plan', { id }), { type: 'wrongSize' }, 'less than was announced')
  t.equal((await keyUser('apply', { id, version: 1 })).status, 403)
  t.has(await admin('plan', { id }), { type: 'planGone' }, 'that of another person')
  t.has(await admin('start', { namespace }), { type: 'inUse' })
  t.equal((await keyUser('discard', { id })).status, 204)
})

await t.test('a list that cannot be read is named with its line, and all stays held', async (t) => {
  const id = await upload(admin, [Buffer.from(listOf(['nf|0101|1', 'nf|0101|2x']))])
  t.match(await admin('plan', { id }), { status: 422, detail: /^list-0\.txt: .*line 3/i })
  t.strictSame((await openKinds()).slice(0, 3), ['held', 'held', 'held'])
})

await t.test('a file of another format is refused with its name and what it is', async (t) => {
  const id = await upload(admin, [Buffer.from('%PDF-1.4')])
  t.match(await admin('plan', { id }), { status: 422, detail: /^list-0\.txt: this is a PDF/ })
})

await t.test('the files of invoices lead straight to the question for the last number', async (t) => {
  const files = [invoice(2, 70), ...[1, 2, 3, 4, 5].map((number) => invoice(1, number))]
  const id = await upload(admin, files, { name: 'nf', branch: '0102', series: '1' })
  t.match(await admin('plan', { id }), {
    questions: [{ id: 'latest' }],
    lastNumbers: [{ id: 'last:production/nf/0102', known: '0000005' }],
    fileNotes: [/series 1: 5 numbers/],
  })
})

await t.test('the member asks for the bytes as it reads, and for the counter of each group', async (t) => {
  const { chunkSize, keptSizeMax } = uploadLimits
  const contents = [
    Buffer.concat([invoice(1, 1), Buffer.alloc(chunkSize, ' ')]),
    Buffer.alloc(keptSizeMax, '%PDF'),
    ...[invoice(1, 2), invoice(1, 3), invoice(2, 1), invoice(2, 2)],
  ]
  const files = contents.map(({ length: size }) => ({ name: 'a', size }))
  const bytes = Buffer.concat(contents)
  const { id } = await admin('start', { namespace, files, isInteractive: true })
  let reply = await admin('plan', { id })
  t.strictSame(await admin('plan', { id, offset: 0, base64: 'AAAA' }), reply, 'a short chunk is asked again')
  for (let { offset } = reply; offset !== undefined; { offset } = reply)
    reply = await admin('plan', { id, offset, base64: bytes.toString('base64', offset, offset + chunkSize) })
  t.match(reply.choice, { groups: [/series 1/, /series 2/], options: ['nf/0101', 'nf/0102', 'orders'] })
  t.has((await admin('plan', { id, picked: [2, 1] })).lastNumbers, [
    { id: 'last:production/nf/0101', known: '0000002', hasEvidence: true },
    { id: 'last:production/nf/0102', known: '0000003', hasEvidence: true },
  ])
})

await t.test('two files, one of them in UTF-16, put the numbers right', async (t) => {
  const id = await upload(admin, [
    Buffer.from(listOf(documents.slice(0, 7))),
    Buffer.from(`\ufeff${listOf(documents.slice(7))}`, 'utf16le'),
  ])
  const first = await admin('plan', { id })
  t.strictSame([first.rows, first.steps.total, first.questions[0].id], [17, 0, 'latest'])
  t.has(first.lastNumbers[0], { id: 'last:production/nf/0101', known: '0000005', hasEvidence: true })
  const { version, steps } = await admin('plan', { id, answers })
  t.has(await admin('apply', { id, version: first.version }), { type: 'planGone' }, 'not the last plan')
  t.has(await admin('apply', { id, version }), {
    done: steps.total,
    skipped: 0,
    hasNewGaps: true,
    after: { steps: { total: 0 }, open: { total: 0 } },
  })
  const again = await upload(admin, [Buffer.from(listOf(documents))])
  t.has(await admin('plan', { id: again }), { steps: { total: 0 }, open: { total: 0 } }, 'repeating is safe')
  t.strictSame(await postAll(), ['nf|0101|0000006', 'nf|0102|0000006', 'orders||0000006', 'cte|0101|0000004'])
  t.match((await admin('../audit?kind=sequence.set')).rows[0].by, /^ana\b/, 'the history names the person')
  t.strictSame(await openKinds(), ['toDeclare'])
  const [{ balance }]: [CounterRow] = (await viewer('counters?name=nf&branch=0101')).rows
  t.strictSame(balance, { issued: 6, documented: 5, declared: 0, skipped: 0, open: 1 })
  const { found } = await viewer('lookup?name=nf&number=4')
  t.strictSame(
    found.map(({ state }: FoundNumber) => state),
    ['gap', 'confirmed'],
  )
})

await t.test('only the number without a document is declared', async (t) => {
  const [{ gap }] = (await viewer('open?status=open')).rows
  const { id, name, scope } = gap
  const body = {
    namespace,
    name,
    scope,
    gap: id,
    withOthers: true,
    uf: 'SP',
    cnpj: '12.345.678/0001-95',
    model: 55,
    series: 1,
  }
  t.equal((await viewer('declarations', body)).status, 403)
  t.equal((await keyUser('declarations', { ...body, model: undefined })).status, 400, 'the model is needed')
  const compare = (numbers: readonly number[]) =>
    asErp((session) => reconcile(session, name, () => numbers, { branch: scope.branch }))
  await compare([1, 2, 3, 4, 5, 6])
  const { files, withheld } = await keyUser('declarations', body)
  t.strictSame(files, [])
  t.match(withheld, [{ 'pt-BR': /^nf\/0101: não é possível inutilizar 0000004, .*achou um documento/ }])
  const offered = (withheld: string) => openRows([], [], [{ ...gap, withheld }], 0).map(({ kind }) => kind)
  t.strictSame(['document', 'held', 'unknown'].map(offered), [['planned'], [], []], 'none is offered')
  const jump = { ...gap, kind: 'jump', withheld: 'unknown', mustFile: true }
  t.has(openRows([], [], [jump], 0), [{ kind: 'planned', code: 'withheld.unknown' }])
  await compare([1, 2, 3, 5, 6])
  const { 0: file, 1: second } = (await keyUser('declarations', body)).files
  t.match(file.xml, '<nNFIni>4</nNFIni><nNFFin>4</nNFFin><xJust>Numeração não utilizada ')
  t.equal(second, undefined)
})

await t.test(
  'a lost invoice is open until the authority has it, or its sequence needs no declarations',
  async (t) => {
    const about = { namespace, name: 'nf' }
    const [{ gap }] = (await viewer('open?status=open')).rows
    for (const [state, kinds, declared] of [
      ['filed', ['sent'], 0],
      ['accepted', [], 1],
      ['reopened', ['toDeclare'], 0],
    ] as const) {
      await admin('../command', {
        op: 'sequence.file',
        ...about,
        owner: 'ana',
        gaps: [gap.id],
        state,
        protocol: '135',
      })
      const [{ balance }]: [CounterRow] = (await viewer('counters?name=nf&branch=0101')).rows
      t.strictSame(
        [await openKinds(), balance],
        [kinds, { issued: 6, documented: 5, declared, skipped: 0, open: 1 - declared }],
      )
    }
    await asErp((session) => session.request({ op: 'sequence.configure', name: 'nf', mustFile: false }))
    await asErp(async (session) => {
      const order = { owner: 'u', name: 'orders', scope: { company: '', branch: '' } }
      const { value } = await session.request({ op: 'sequence.reserve', ...order })
      await session.request({ op: 'sequence.rollback', ...order, value })
      await admin('../command', {
        op: 'sequence.gap',
        namespace,
        ...order,
        from: value,
        to: value,
        reason: 'spoiled by the printer',
      })
    })
    const { rows } = await viewer('open?status=open')
    t.strictSame(
      rows.map(({ name, dueMs }: OpenRow) => [name, dueMs]),
      [['orders', undefined]],
      'nobody has said it of orders',
    )
  },
)
