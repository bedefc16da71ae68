// Needs: cluster
// Tests how the user tells `tranca sequence reconcile` which columns of an ERP report to read: with options in a
// script, or by answering prompts at a terminal.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@tranca/client'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { run } from '../src/run.ts'
import { memoryIo, startTestCluster, tranca } from './kit.ts'

const state = t.testdir()
const cluster = await startTestCluster(join(state, 'cluster'), 1)
const here = { state, addresses: cluster.addresses }
const session = await connect({ addresses: cluster.addresses, namespace: 'production', ttlMs: 120_000 })
t.teardown(async () => {
  await session.close()
  await cluster.close()
})

const about = { owner: 'erp', name: 'nf', scope: { company: '', branch: '0101' } }
for (let count = 0; count < 3; count += 1) {
  const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
  const { value, id } = await session.request({ op: 'sequence.reserve', ...about, spec })
  await session.request({ op: 'sequence.confirm', ...about, value, id: id! })
}

function command(text: string): string[] {
  const path = join(state, 'report.csv')
  writeFileSync(path, text)
  return ['sequence', 'reconcile', 'nf', path, '--grace', '0s']
}

const flat = (text: string) => text.replace(/\s+/g, ' ')
const report =
  'Numero;Filial;Talão\n1;0101 - MATRIZ;1\n2;0101 - MATRIZ;1\n3;0101 - MATRIZ;1\n301;0101 - MATRIZ;2\n'

await t.test('a plain query stays quiet, and a harmless column stops no script', async (t) => {
  const { code, stderr } = await tranca(command('number;branch\n1;0101\n2;0101\n3;0101\n'), here)
  t.strictSame([code, stderr], [0, ''])
  const repair = [...command('number;amount\n1;10\n2;55\n3;10\n'), '--repair', '--rows', '3']
  t.match(await tranca(repair, here), { code: 0, stderr: 'Columns: number "number".' })
})

await t.test('a script gets a warning or a refusal, and answers with options', async (t) => {
  const compared = await tranca(command(report), here)
  t.equal(compared.code, exitCodes.refused)
  t.match(
    flat(compared.stderr),
    /branch "Filial"\. No column for: series.*"Talão" is not used, but it may be the series/,
  )
  // The report has a column that may be the series, so `--settle` stops with a usage error. `--repair` only reports the
  // differences: it never advances a counter to match a document, so it has nothing to change here.
  for (const [code, ...change] of [
    [exitCodes.refused, '--repair'],
    [exitCodes.usage, '--settle', '--yes'],
  ] as const)
    t.match(await tranca([...command(report), ...change, '--rows', '4'], here), {
      code,
      stderr: /--series-column/,
    })
  t.equal((await tranca([...command(report), '--series-column', 'talão', '--series', '1'], here)).code, 0)
  t.match(await tranca([...command(report), '--status', 'x=paid'], here), {
    code: exitCodes.usage,
    stderr: /x=paid/,
  })
})

await t.test('a repair at a terminal waits for nobody if no column is in doubt', async (t) => {
  const io = memoryIo({ TRANCA_ADDRESSES: cluster.addresses.join() }, Date.now)
  const args = [...command('number;amount\n1;10\n2;55\n3;10\n'), '--repair', '--rows', '3']
  const asked: string[] = []
  const ask = async (prompt: string) => {
    asked.push(prompt)
    return ''
  }
  t.equal(await run(args, { ...io, ask }), 0)
  t.strictSame(asked, [])
})

await t.test('a person changes a doubtful column before a repair', async (t) => {
  const io = memoryIo({ TRANCA_ADDRESSES: cluster.addresses.join() }, Date.now)
  // The user's replies to the prompts: change which column has the document number (1), choose the file's second column
  // (2), and accept the columns (Enter).
  const typed = ['1', '2', '']
  const args = [...command('Numero;Documento\n70;1\n80;2\n90;3\n'), '--repair', '--rows', '3']
  t.equal(await run(args, { ...io, ask: async () => typed.shift()! }), 0)
  t.match(flat(io.err()), /number "Numero".*2\) Documento \(1, 2, 3\).*number "Documento"/)
})

await t.test('the command that a settlement suggests repeats the answers about columns', async (t) => {
  const io = memoryIo({ TRANCA_ADDRESSES: cluster.addresses.join() }, Date.now)
  // The user's replies to the prompts: do not read the column "Sér." as the series (2), accept the columns (Enter),
  // count the unknown status "Impressa" as a document (1), and confirm the number 4 (yes).
  const typed = ['2', '', '1', 'yes']
  const text = 'Numero;Sér.;Situação\n1;1;Autorizada\n2;1;Autorizada\n3;1;Impressa\n4;2;Autorizada\n'
  const args = [...command(text), '--settle', '--rows', '4']
  await run(args, { ...io, ask: async () => typed.shift() ?? 'no' })
  t.match(flat(io.out() + io.err()), /--series-column none --status '?Impressa=document/)
})
