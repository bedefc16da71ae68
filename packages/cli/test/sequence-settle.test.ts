// Needs: cluster
// After a real restore, a person who has only the words of `doctor` puts the numbers right.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { connect } from '@tranca/client'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { run } from '../src/run.ts'
import { BIN, memoryIo, startProcess, tranca, trancaJson } from './kit.ts'
import { SecureCluster } from './secure-kit.ts'

t.setTimeout(800_000)

const cluster = await SecureCluster.start(t, 1)
const credentials = await cluster.credentials('erp', 'client')
const ask = (...args: string[]) => tranca([...args, ...cluster.adminOptions], cluster.surroundings)
const SETTLE = ['sequence', 'reconcile', '--settle']
const rows: string[] = []

async function post(counters: readonly string[], count: number, namespace = 'shop'): Promise<string[]> {
  const session = await connect({
    addresses: cluster.addresses,
    ...credentials,
    namespace,
    ttlMs: 600_000,
    deadlineMs: 60_000,
  })
  const values = []
  for (const counter of counters.flatMap((one) => Array<string>(count).fill(one))) {
    const [name = '', branch = ''] = counter.split('|')
    const about = { owner: 'u', name, scope: { company: '', branch } }
    const spec = { kind: 'gapless', digits: 'decimal', width: 4, start: '0001' } as const
    const { value } = await session.request({ op: 'sequence.reserve', ...about, spec })
    await session.request({ op: 'sequence.confirm', ...about, value })
    rows.push(`${counter}|${value}`)
    values.push(value)
  }
  await session.close()
  return values
}

function list(lines: readonly string[] = rows, titles = 'sequence|branch|number'): string {
  const file = join(cluster.directory, 'documents.txt')
  writeFileSync(file, [titles, ...lines, `(${lines.length} rows)`, ''].join('\n'))
  return file
}

const counters = ['nf|0101', 'nf|0102', 'orders|', 'cte|0101']
const backup = join(cluster.directory, 'erp.tranca')
await post(counters.slice(0, -1), 2)
const openTabled = () => connect({ addresses: cluster.addresses, ...credentials, namespace: 'tabled' })
const before = await openTabled()
const bill = { owner: 'u', name: 'bill', scope: { company: '', branch: '' } }
const spec = { kind: 'gapless', digits: 'decimal', width: 4, start: '0001' } as const
const { row } = await before.request({ op: 'sequence.reserve', ...bill, spec, database: 7 })
await before.request({ op: 'sequence.confirm', ...bill, value: '0001' })
await before.close()
await ask('backup', '--out', backup)
await post(counters, 3)
await cluster.kill(1)
const { index } = await trancaJson<{ index: number }>(['backup', 'show', backup], cluster.surroundings)
await trancaJson(
  ['restore', '--from', backup, '--config', cluster.configOf(1), '--index', String(index)],
  cluster.surroundings,
)
cluster.startMember(1)
await cluster.whenServing()

await t.test('a script without a file gets one line with all questions', async (t) => {
  const session = await openTabled()
  t.teardown(() => session.close())
  const committed = [{ counter: row!.counter, value: '0002' }]
  await session.request({ op: 'sequence.checkTable', database: 7, committed })
  const { stdout } = await ask(...SETTLE, '-n', 'tabled', '--yes')
  const commands = stdout.replaceAll(/ \\\n +/g, ' ').match(/^ {2}tranca .*/gm) ?? []
  t.strictSame(commands, [
    '  tranca sequence reconcile --settle -n tabled --yes --answer latest=ANSWER --answer nothingNew=ANSWER',
  ])
  const unsure = await ask(...SETTLE, '-n', 'tabled', '--yes', '--answer', 'latest=no')
  t.match(unsure.stdout, 'documents.txt --settle')
  const words = commands[0]!.replaceAll('ANSWER', 'yes').trim().split(' ').slice(1)
  const settled = await ask(...words)
  t.match(settled.stdout, /issue numbers again, after 0002/)
  t.notMatch(settled.stdout, '--answer')
  // The test's database has no table, so only the documents can show that 0002 is used.
  const compared = await ask(...SETTLE, list(['bill||0001', 'bill||0002']), '-n', 'tabled', '--yes')
  t.equal(compared.code, 0, compared.stdout)
})

await t.test('the bare command finds the namespace, and prints the query and the next command', async (t) => {
  t.match((await ask('doctor')).stdout, `tranca ${SETTLE.join(' ')}`)
  const { code, stdout } = await ask(...SETTLE, '--yes')
  t.equal(code, exitCodes.refused)
  t.match(stdout, /nf\/0101 is held.*SELECT 'nf' AS sequence, branch, number FROM nf\n {2}UNION ALL/s)
  t.match(stdout, '\n  tranca sequence reconcile documents.txt --settle -n shop\n')
  t.strictSame(
    stdout.split('\n').filter((line) => line.length > 80),
    [],
  )
  t.match((await ask(...SETTLE, list())).stderr, 'Repeat the command with -n shop')
  t.match((await ask(...SETTLE, 'invoices.zip', '-n', 'shop')).stderr, /^tranca: invoices\.zip: /)
})

await t.test('one command takes the invoices of several branches', async (t) => {
  const invoice = ([series, number]: string) =>
    `<NFe><infNFe><ide><mod>55</mod><serie>${series}</serie><nNF>${number}</nNF><dhEmi>2026-03-0${number}T10:20:30-03:00</dhEmi><tpAmb>1</tpAmb></ide><emit><CNPJ>11222333000181</CNPJ></emit></infNFe></NFe>`
  const file = join(cluster.directory, 'invoices')
  writeFileSync(file, `<enviNFe>${['11', '12', '13', '21', '22'].map(invoice).join('')}</enviNFe>`)
  const args = [...SETTLE, file, '-n', 'shop', '--answer', 'last:shop/orders=5']
  const io = memoryIo({ TRANCA_ADDRESSES: cluster.addresses.join(), TRANCA_TIMEOUT: '60s' }, Date.now)
  const typed = ['2', '1', 'yes', 'yes', 'no']
  await run([...args, ...cluster.adminOptions], { ...io, ask: async () => typed.shift()! })
  t.match(io.err(), /Plan:.*0101: issue numbers again, after 0002.*0102: issue numbers again, after 0003/s)
  t.notMatch(io.err(), 'Did the query ask', 'invoices say nothing about orders')
  t.match(await ask(...args), { code: exitCodes.usage, stderr: 'invoices:11222333000181/55/1=COUNTER' })
  const answers = ['1=nf/0102', '2=nf/0101'].map((end) => `--answer=invoices:11222333000181/55/${end}`)
  const shown = async (...more: string[]) => (await ask(...args, ...more)).stdout.replace(/\s+/g, ' ')
  t.match(
    await shown(...answers),
    /0101: the largest .* 0002\. .*0181, mod. 55, ser. 2, nº 2, 2026-03-02 10:20 - nf\/0102/,
  )
  const advice = /without a question:(.*?--yes)/s.exec(io.err())![1]!
  const pasted = [...advice.matchAll(/--answer '?([^\s']+)/g)].map(([, one]) => `--answer=${one}`)
  t.match(
    await shown(...pasted),
    /Plan:.*0101: issue numbers again, after 0002/,
    'the advice has the answers',
  )
  t.match((await ask(...SETTLE, file)).stderr, /such as\s+-n\s+shop/)

  const sure = ['latest=yes', 'nothingNew=yes', 'last:shop/nf/0101=5'].map((one) => `--answer=${one}`)
  const withoutOne = await ask(...args, answers[0]!, ...sure, '-o', 'json')
  const { steps, open } = JSON.parse(withoutOne.stdout).namespaces[0]
  t.match(steps.map(({ code }: { code: string }) => code).join(), /release(?!.*open)/)
  t.match(open.slice(-2), [{ code: 'notRead', document: 'ser. 2' }, { code: 'closed' }])
})

const needsPosix = { skip: process.platform === 'win32' && 'Windows has no sh, and a signal kills there' }

await t.test('the rows that a spreadsheet adds do not hide what is wrong with a list', async (t) => {
  const refusalsOf = async (...lines: string[]) => {
    const file = join(cluster.directory, 'sheet.csv')
    writeFileSync(file, ['sequence|branch|number', ...lines, ''].join('\n').replaceAll('|', ';'))
    const args = [...SETTLE, file, '-n', 'shop', '--rows', String(rows.length), '--yes', '-o', 'json']
    const { refusals } = JSON.parse((await ask(...args)).stdout).namespaces[0]
    return (refusals as { code: string; count?: number }[])
      .filter(({ code }) => code === 'cut' || code === 'totals')
      .map(({ code, count }) => `${code} ${count}`)
  }
  t.strictSame(await refusalsOf(...rows, '||', '||'), [])
  t.strictSame(await refusalsOf(...rows.slice(2), '||', '||'), [`cut ${rows.length - 2}`])
  t.strictSame(await refusalsOf(...rows, `Total||${rows.length}`), [])
  t.strictSame(await refusalsOf(...rows, 'Total||9999'), [
    `cut ${rows.length + 1}`,
    `totals ${rows.length + 2}`,
  ])
})

await t.test('neither --yes nor a nightly repair vouches for a list', needsPosix, async (t) => {
  const args = [
    list(),
    process.execPath,
    BIN,
    ...SETTLE,
    '--repair',
    '--yes',
    '-n',
    'shop',
    ...cluster.adminOptions,
  ]
  t.match(await startProcess('sh', ['-c', 'cat "$0" | "$@"', ...args], cluster.surroundings).ended, {
    code: exitCodes.usage,
    stdout:
      /may be old.*nf\/0101: the largest known number is 0005.*--answer latest=ANSWER.*--answer nothingNew=ANSWER/s,
  })
  const piped = (feed: string, ...more: string[]) =>
    startProcess('sh', ['-c', `${feed} | "$@"`, ...args, ...more], cluster.surroundings).ended
  const advice = (await piped('cat "$0"', '--answer', 'latest=ANSWER')).stdout
  t.match(advice, /reconcile - --settle -n shop --yes .*latest=ANSWER\nPipe the same list/s)
  t.equal(advice.match(/--answer latest=/g)?.length, 1, 'advice that was pasted as it is does not grow')
  t.match(await piped('false', '-', '--answer', 'latest=yes'), {
    code: exitCodes.usage,
    stderr: /did the query\s+fail/,
  })
  await ask(
    'sequence',
    'reconcile',
    'nf',
    list(rows.filter((row) => row.startsWith('nf'))),
    '--repair',
    '-n',
    'shop',
  )
  t.equal(JSON.parse((await ask('sequence', 'list', '--held', '-n', 'shop', '-o', 'json')).stdout).length, 3)
})

await t.test('a person answers, sees the plan and agrees; then nothing is refused', async (t) => {
  const talk = async (...typed: string[]) => {
    const io = memoryIo({ TRANCA_ADDRESSES: cluster.addresses.join(), TRANCA_TIMEOUT: '60s' }, Date.now)
    const code = await run([...SETTLE, list(), '-n', 'shop', ...cluster.adminOptions], {
      ...io,
      ask: async () => typed.shift()!,
    })
    return { code, said: io.err(), unused: typed.length }
  }
  t.match(await talk(''), { code: exitCodes.usage, unused: 0 })
  t.match(await talk('yes', 'yes', 'no'), { code: exitCodes.refused, said: /Nothing was changed/, unused: 0 })
  t.match(await talk('no', 'yes', '8', '', '4', 'no', 'no'), {
    said: /tax authority.*Plan:.*0101: issue numbers again, after 0005.*after 0008.*cte\/0101: continue after 4.*orders is held/s,
    unused: 0,
  })
  t.match(await talk('yes', 'sim', 'y'), { code: 0, said: /Plan:.*after 0005.*Nothing is left/s, unused: 0 })
  const changes = async () =>
    (await ask('history', '--format', 'json')).stdout.replace(/.*"code":"finding\..*\n/g, '')
  const history = await changes()
  t.match(await talk(), { code: 0 })
  t.equal(await changes(), history)
  t.notMatch((await ask('doctor')).stdout, /--settle|never\s+been\s+compared/)
  t.strictSame(await post(counters, 1), ['0006', '0006', '0006', '0004'])
  t.strictSame(await post(['nf|'], 1, 'later'), ['0001'])
})

await t.test(
  'a plain comparison takes the same list, and a column `sequence` with another meaning',
  async (t) => {
    const own = rows
      .filter((row) => row.startsWith('orders'))
      .map((row, at) => row.replace('orders', String(at)))
    for (const [lines, titles] of [[rows], [own], [own, 'sequence|sequence|number']] as const) {
      const { stdout } = await ask(
        'sequence',
        'reconcile',
        'orders',
        list(lines, titles),
        '-n',
        'shop',
        '-o',
        'json',
      )
      t.has(JSON.parse(stdout), { isClean: true, counters: [{ documents: 6 }] })
    }
  },
)

await t.test('Ctrl-C says that the command can be repeated', needsPosix, async (t) => {
  const child = spawn(
    process.execPath,
    [BIN, ...SETTLE, '-', '--yes', '-n', 'shop', ...cluster.adminOptions],
    {
      env: { TRANCA_ADDRESSES: cluster.addresses.join(), TRANCA_TIMEOUT: '60s' },
    },
  )
  // More than a pipe holds, so the command is at work when all is written.
  child.stdin.write(`sequence|number\n${'orders|0001\n'.repeat(100_000)}`, () => child.kill('SIGINT'))
  const [said, [, signal]] = await Promise.all([text(child.stderr), once(child, 'exit')])
  t.match(said, 'It is safe to repeat the command')
  t.equal(signal, 'SIGINT')
})

await t.test('a document whose sender has ended is listed, and an answer settles it', async (t) => {
  const session = await connect({ addresses: cluster.addresses, ...credentials, namespace: 'shop' })
  const about = { owner: 'u', name: 'orders', scope: { company: '', branch: '' } }
  const { value, id } = await session.request({ op: 'sequence.reserve', ...about })
  await session.request({ op: 'sequence.depart', ...about, value, document: 'key' })
  await session.close()
  t.match(await ask(...SETTLE, '--yes'), { code: exitCodes.refused, stdout: "0007 was sent as 'key'" })
  t.match(await ask(...SETTLE, '--yes', '--answer', `accepted:${id}=yes`), {
    code: 0,
    stdout: 'confirm 0007',
  })
})

await t.test('a number on a document is no gap, also after its gap was reopened', async (t) => {
  const counter = ['--branch', '0101', '-n', 'shop']
  const stateOf = async () => (await ask('sequence', 'lookup', 'nf', '4', ...counter)).stdout
  t.match(await stateOf(), /0004 +confirmed/)
  const gaps = async () =>
    JSON.parse((await ask('sequence', 'gaps', 'nf', ...counter, '-o', 'json')).stdout) as {
      id: number
      filing?: { state: string }
    }[]
  const states = async () => (await gaps()).map(({ filing }) => filing?.state)
  const documents = () => list(rows.filter((row) => row.startsWith('nf|01')))
  for (const repair of [
    () => ask(...SETTLE, documents(), '-n', 'shop', '--yes', '--answer', 'complete=yes'),
    () => ask('sequence', 'reconcile', 'nf', documents(), '--repair', '-n', 'shop'),
  ]) {
    await ask('sequence', 'file', 'nf', String((await gaps())[0]!.id), '--state', 'reopened', '-n', 'shop')
    t.strictSame(await states(), ['reopened'])
    t.match(await stateOf(), /0004 +gap/)
    await repair()
    t.strictSame(await states(), ['used'])
  }
})

await t.test('--yes also applies the next plan, if somebody outdates the first one', async (t) => {
  await post(['busy|'], 1, 'busy')
  const session = await connect({ addresses: cluster.addresses, ...credentials, namespace: 'busy' })
  const about = { owner: 'u', name: 'busy', scope: { company: '', branch: '' } }
  for (let count = 0; count < 3; count++) await session.request({ op: 'sequence.reserve', ...about })
  await session.request({ op: 'sequence.confirm', ...about, value: '0004' })
  for (const value of ['0002', '0003']) await session.request({ op: 'sequence.rollback', ...about, value })
  t.teardown(() => session.close())
  const io = memoryIo({ TRANCA_ADDRESSES: cluster.addresses.join(), TRANCA_TIMEOUT: '60s' }, Date.now)
  let other: Promise<unknown> | undefined
  const write = (text: string) => {
    io.stdout.write(text)
    if (!text.includes('Plan:')) return
    // The command has yet to connect for its steps, so these requests arrive first.
    other ??= Promise.all([
      session.request({ op: 'sequence.reserve', ...about }),
      session.request({ op: 'sequence.confirm', ...about, value: '0002' }),
    ])
  }
  const documents = list([1, 2, 3, 4].map((number) => `busy||000${number}`))
  const args = [...SETTLE, documents, '-n', 'busy', '--grace', '0s', '--yes', '--answer', 'complete=yes']
  const code = await run([...args, ...cluster.adminOptions], { ...io, stdout: { ...io.stdout, write } })
  await other
  t.match(io.out(), /Plan:.*0002.*0003.*applied: 0.*Plan:.*0003/s)
  t.equal(code, 0, io.out())
  t.match((await ask('sequence', 'lookup', 'busy', '3', '-n', 'busy')).stdout, /0003 +confirmed/)
})

await t.test('a printed answer makes gaps only of the numbers that its question showed', async (t) => {
  const values = await post(['holes|'], 6, 'holes')
  const settle = (lacking: readonly string[], answers: readonly string[]) => {
    const file = join(cluster.directory, 'holes.csv')
    writeFileSync(file, ['number', ...values.filter((value) => !lacking.includes(value)), ''].join('\n'))
    const given = answers.flatMap((answer) => ['--answer', answer])
    return ask(...SETTLE, 'holes', file, '-n', 'holes', '--grace', '0s', '--yes', ...given)
  }
  const pasted = ({ stdout }: { stdout: string }) =>
    [...stdout.matchAll(/--answer (\S+)=\w+/g)].map(([, key]) => `${key}=yes`)
  const gaps = async () =>
    JSON.parse((await ask('sequence', 'gaps', 'holes', '-n', 'holes', '-o', 'json')).stdout)
  let answers: string[] = []
  for (const question of ['gone', 'absent']) {
    answers = pasted(await settle(['0002'], answers))
    t.match(answers.join(), new RegExp(`${question}\\.[0-9a-f]{8}=yes`))
    const other = await settle(['0002', '0005'], answers)
    t.match(other, { code: exitCodes.usage, stdout: /An answer does not count.*0005/s })
    t.equal(pasted(other).filter((answer) => answer.startsWith('gone')).length, 1)
  }
  t.strictSame(await gaps(), [])
  t.match(await settle(['0002'], answers), { code: 0 })
  t.match(await gaps(), { length: 1, 0: { from: '0002', to: '0002' } })
  t.match(await settle(['0002', '0005'], ['gone=yes', 'absent=yes', 'complete=yes']), { code: 0 })
  t.equal((await gaps()).length, 2, "a script's answer holds for any numbers")
})

await t.test('a reported commit is settled by the documents, and no receiver is asked', async (t) => {
  await post(['bills|'], 1, 'jobs')
  const session = await connect({ addresses: cluster.addresses, ...credentials, namespace: 'jobs' })
  const about = { owner: 'u', name: 'bills', scope: { company: '', branch: '' } }
  for (let count = 0; count < 2; count++) {
    const { value } = await session.request({ op: 'sequence.reserve', ...about })
    await session.request({ op: 'sequence.depart', ...about, value, document: 'commitUnproven' })
  }
  await session.close()
  const { stdout } = await ask(...SETTLE, '--yes', '-n', 'jobs')
  t.match(stdout, '0002 is in doubt')
  t.notMatch(stdout, /receiver/)

  const documents = list(['bills||0001', 'bills||0002'])
  await ask(...SETTLE, documents, '--yes', '--answer', 'complete=yes', '-n', 'jobs')
  const stateOf = async (value: string) =>
    JSON.parse((await ask('sequence', 'lookup', 'bills', value, '-n', 'jobs', '-o', 'json')).stdout).state
  t.strictSame([await stateOf('2'), await stateOf('3')], ['confirmed', 'gap'])
})
