// Needs: cluster
// Tests `tranca sequence reconcile` with an ERP report that lists only one month's documents, both from a script and at
// a terminal.
import { utimesSync, writeFileSync } from 'node:fs'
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

const about = { owner: 'erp', name: 'nf', scope: { company: '', branch: '' } }
for (let count = 0; count < 6; count += 1) {
  const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const
  const { value, id } = await session.request({ op: 'sequence.reserve', ...about, spec })
  await session.request({ op: 'sequence.confirm', ...about, value, id: id! })
}

function command(name: string, text: string): string[] {
  const path = join(state, name)
  writeFileSync(path, text)
  // `sequence reconcile` takes a file's modification time as the time of its export. A time in the future counts as
  // now, so the file is newer than every number that the test has confirmed.
  utimesSync(path, new Date('2100-01-01'), new Date('2100-01-01'))
  return ['sequence', 'reconcile', 'nf', path, '--grace', '0s']
}

const report = command('month.csv', 'Nota Fiscal;Cliente\n3;Ana\n4;Rui\n')
const flat = (text: string) => text.replace(/\s+/g, ' ')
const COVERED = /covers 000003\.\.000004 \(2\).*earlier.*000001\.\.000002.*later.*000005\.\.000006/

async function differences() {
  const { reconciliations } = await session.request({
    op: 'sequence.reconciliations',
    namespace: 'production',
  })
  return reconciliations[0]!.differences
}

async function atTerminal(args: readonly string[], typed: string[]) {
  const io = memoryIo({ TRANCA_ADDRESSES: cluster.addresses.join() }, Date.now)
  const code = await run([...args], { ...io, ask: async () => typed.shift()! })
  return { code, text: flat(io.err() + io.out()), typed }
}

await t.test('a script is told about the range, and the advice ends its mistaken alarm', async (t) => {
  const whole = await tranca(report, here)
  t.strictSame([whole.code, await differences()], [exitCodes.refused, 4])
  t.match(flat(whole.stderr), COVERED)
  t.match(flat(whole.stderr), /with --range listed/)
  const part = await tranca([...report, '--range', 'listed'], here)
  t.strictSame([part.code, await differences()], [0, 4])
  t.match(flat(part.stdout), COVERED)
  const advice = flat(part.stderr.replaceAll('\\\n', '')).split(': tranca ')[1]!
  t.equal((await tranca(advice.replaceAll("'", '').trim().split(' '), here)).code, 0)
  t.equal(await differences(), 0)
  for (const more of [[], ['--settle']])
    t.match(await tranca([...report, '--range', 'month', ...more], here), {
      code: exitCodes.usage,
      stderr: /expected listed or all/,
    })
})

await t.test('a terminal asks about a report, and not about a query', async (t) => {
  t.match(await atTerminal(report, ['yes']), { code: 0, text: COVERED })
  t.equal((await atTerminal(report, [''])).code, exitCodes.refused)
  const query = command('query.txt', 'number|customer\n3|Ana\n4|Rui\n(2 rows)\n')
  t.match(await atTerminal(query, ['yes']), { code: exitCodes.refused, typed: ['yes'] })
})

await t.test('a settlement takes the range from a question or from options', async (t) => {
  const script = [...report, '--settle', '--yes']
  t.match(await tranca(script, here), { code: exitCodes.usage, stdout: /--answer range=ANSWER/ })
  t.match(await tranca([...script, '--from', '3', '--to', '4'], here), {
    code: exitCodes.refused,
    stdout: /--answer forget=ANSWER/,
  })
  t.equal((await tranca([...script, '--range', 'listed', '--forget'], here)).code, 0)
  t.equal(await differences(), 0)
  // The user's replies to the prompts accept the range of numbers that the command proposes to compare, and the plan.
  t.match(await atTerminal([...report, '--settle'], ['yes', 'yes']), { code: 0, text: COVERED })
})
