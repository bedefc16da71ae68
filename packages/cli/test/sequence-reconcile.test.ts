// Needs: cluster
// A real member, and documents as a careless application leaves them.
import { utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  connect,
  type ReconcileOptions,
  type Reconciliation,
  reconcile,
  type SequenceSpec,
} from '@tranca/client'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { run as runCommand } from '../src/run.ts'
import { memoryIo, startTestCluster, tranca, trancaJson } from './kit.ts'

t.setTimeout(800_000)

const state = t.testdir()
const cluster = await startTestCluster(join(state, 'cluster'), 1)
const here = { state, addresses: cluster.addresses }
const session = await connect({ addresses: cluster.addresses, namespace: 'production', ttlMs: 120_000 })
t.teardown(async () => {
  await session.close()
  await cluster.close()
})

const owner = 'erp'
const why = 'taken over from the old system'

function counter(name: string, form: Partial<SequenceSpec> = {}, place: object = {}) {
  const spec: SequenceSpec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001', ...form }
  const about = { owner, name, scope: { company: '', branch: '', ...place } }
  const reserve = async () => {
    const { value, id } = await session.request({ op: 'sequence.reserve', ...about, spec })
    const number = { ...about, value, id: id! }
    return {
      confirm: () => session.request({ op: 'sequence.confirm', ...number }),
      rollback: () => session.request({ op: 'sequence.rollback', ...number }),
      depart: (document: string) => session.request({ op: 'sequence.depart', ...number, document }),
    }
  }
  return {
    reserve,
    async use(count: number) {
      for (let at = 0; at < count; at += 1) await (await reserve()).confirm()
    },
    set: (value: string) => session.request({ op: 'sequence.set', ...about, spec, value, reason: why }),
  }
}

const shown = ({ differences }: Reconciliation) =>
  differences.map(({ kind, scope, from, to, isRepaired }) =>
    [kind, scope.branch, scope.period, from === to ? from : `${from}..${to}`, isRepaired && 'repaired']
      .filter(Boolean)
      .join(' '),
  )
const compare = (
  name: string,
  documents: Awaited<ReturnType<Parameters<typeof reconcile>[2]>>,
  options: ReconcileOptions = {},
) => reconcile(session, name, () => documents, { graceMs: 0, ...options })

function file(name: string, ...lines: (string | number)[]): string {
  const path = join(state, name)
  writeFileSync(path, lines.map((line) => `${line}\n`).join(''))
  return path
}

/** The same cluster, as it answers for a counter whose stored row does not have its first number. */
const withoutFirst: Parameters<typeof reconcile>[0] = {
  namespace: session.namespace,
  request: async (request, options) => ({ ...(await session.request(request, options)), first: undefined }),
}

await t.test('each kind of fault is found, and only the safe ones are repaired', async (t) => {
  const nf = counter('nf')
  await nf.use(5)
  const [sixth, seventh] = [await nf.reserve(), await nf.reserve()]
  await nf.use(1)
  await Promise.all([sixth.rollback(), seventh.rollback()])
  await trancaJson(['sequence', 'declare', 'nf', '7', '--reason', 'form spoiled by the printer'], here)
  const documents = [1, 2, 2, 5, 6, 7, 8, 9, 10]
  const faults = [
    'twice 000002',
    'lost 000003..000004',
    'free 000006',
    'inGap 000007',
    'neverIssued 000009..000010',
  ]
  t.strictSame(shown(await compare('nf', documents)), faults)
  t.match((await tranca(['doctor'], here)).stdout, /7 numbers of nf did not agree with the documents/)
  t.strictSame(
    shown(await compare('nf', documents, { repair: true })),
    faults.map((one) => (/^(free|inGap)/.test(one) ? `${one} repaired` : one)),
  )
  t.strictSame(
    shown(await compare('nf', documents)),
    faults.filter((one) => !/^(free|inGap)/.test(one)),
  )
  t.equal((await compare('nf', documents, { from: '5', to: '8', forget: true })).isClean, true)
  t.match((await tranca(['doctor'], here)).stdout, /The sequences agreed with 4 documents/)
})

await t.test('a partial run clears only the differences that it covers', async (t) => {
  const alarms = async (name: string) =>
    [...(await tranca(['doctor'], here)).stdout.matchAll(/(\d+) numbers? of (\S+) did not agree/g)]
      .filter(([, , where]) => where!.startsWith(name))
      .map(([, count, where]) => `${where} ${count}`)
  await counter('part').use(6)
  const right = [1, 2, 3, 4, 5, 6]
  const steps: [number[], ReconcileOptions, string[], boolean][] = [
    [[...right, 3], {}, ['part 1'], false],
    [right, { from: '5' }, ['part 1'], true],
    [right, { to: '2' }, ['part 1'], true],
    [[...right, 20], { from: '5' }, ['part 2'], true],
    [[...right, 20], { from: '5' }, ['part 2'], true],
    [right, { from: '3', to: '6' }, ['part 2'], true],
    [right, { from: '3' }, [], false],
    [[5, 6], {}, ['part 4'], false],
  ]
  for (const [documents, options, ...expected] of steps) {
    const { hasEarlierDifferences } = await compare('part', documents, options)
    t.strictSame([await alarms('part'), hasEarlierDifferences], expected, JSON.stringify(options))
  }
  const run = (...args: string[]) =>
    tranca(['sequence', 'reconcile', 'part', file('part', 5, 6), ...args], here)
  t.match(await run('--from', '5'), { code: 0, stderr: /still reports earlier differences/ })
  t.match(await run('--to', '4'), {
    code: exitCodes.usage,
    stderr: /leave out every document \(documents: 2/,
  })
  await t.rejects(compare('part', [{ number: 5, branch: '' }], { branch: 'x' }), /none of the 1 documents/)
  t.strictSame([(await run('--from', '5', '--forget')).stderr, await alarms('part')], ['', []])

  await counter('years', { reset: 'year' }, { branch: 'a', period: '2020' }).use(1)
  await counter('years', { reset: 'year' }, { branch: 'b', period: '2021' }).use(1)
  const [early, late] = [
    { branch: 'a', period: 2020, number: 1 },
    { branch: 'b', period: 2021, number: 1 },
  ]
  await compare('years', [early, early, late])
  for (const options of [
    { since: '2021' },
    { period: '2021' },
    { period: '2021', from: '1' },
    { branch: 'b' },
  ]) {
    await compare('years', [late], options)
    t.strictSame(await alarms('years'), ['years/a 1'], JSON.stringify(options))
  }
  await compare('years', [early], { period: '2020' })
  t.strictSame(await alarms('years'), [])
})

await t.test('a number that is in doubt already takes the key of its document', async (t) => {
  await (await counter('keyed').reserve()).depart('first')
  for (const more of [['--document', 'second'], []]) {
    t.equal((await tranca(['sequence', 'depart', 'keyed', '1', ...more], here)).code, 0)
    t.match(await trancaJson(['sequence', 'lookup', 'keyed', '1'], here), { document: 'second' })
  }
})

await t.test(
  'earlier numbers raise no alarm; without declarations, a jump does only if it is repeated',
  async (t) => {
    const moved = counter('moved')
    await moved.set('000100')
    await moved.use(2)
    await moved.set('000200')
    await moved.use(1)
    const documents = [7, 50, 101, 102, 150, 200, 201]
    t.strictSame(shown(await compare('moved', documents)), ['inGap 000150', 'inGap 000200'])
    await tranca(['sequence', 'configure', 'moved', '--declare-gaps', 'no'], here)
    t.strictSame(shown(await compare('moved', documents)), [])
    t.strictSame(shown(await compare('moved', [102, 201])), ['lost 000101'])
    const blind = await reconcile(withoutFirst, 'moved', () => [102, 201], { graceMs: 0 })
    t.strictSame(shown(blind), ['lost 000101'], 'also if the counter does not know its first number')
    for (const value of ['000202', '000204']) {
      await moved.set(value)
      await moved.use(1)
    }
    t.strictSame(shown(await compare('moved', [101, 102, 200, 201, 202, 203, 204, 205])), [
      'neverIssued 000200',
      'neverIssued 000202',
      'neverIssued 000204',
    ])
  },
)

await t.test('numbers in flight raise no alarm, also a low one that is issued late', async (t) => {
  const busy = counter('busy')
  const [first] = [await busy.reserve(), await busy.use(2), await busy.reserve()]
  await first.rollback()
  const query = async () => {
    await busy.use(3)
    return [2, 3]
  }
  const result = await reconcile(session, 'busy', query, { graceMs: 600_000 })
  t.strictSame([shown(result), result.counters[0]!.inFlight], [[], 4])
  // The document of 6 was begun after 1 was confirmed. Nothing proves that the query could see 7.
  await busy.use(1)
  t.strictSame(shown(await compare('busy', [2, 3, 5, 6], { graceMs: 600_000 })), ['lost 000001'])
})

await t.test('old doubts are looked up, and settled if the documents can decide', async (t) => {
  const doubted = counter('doubted')
  await doubted.use(2)
  for (const key of ['transactionLost', 'transactionLost', 'sent', 'sent'])
    await (await doubted.reserve()).depart(key)
  const fates = async (documents: number[], options: ReconcileOptions) =>
    (await compare('doubted', documents, options)).doubts.map((one) => [
      Number(one.value),
      one.isOnDocument,
      one.verdict,
      one.isRepaired,
    ])
  t.strictSame(await fates([1, 2, 3, 5], { graceMs: 1, repair: true }), [], 'they are too young')
  t.strictSame((await fates([2, 3, 5], {}))[1], [4, false, undefined, false], 'documents seem to be left out')
  t.strictSame(await fates([1, 2, 3, 5], { repair: true }), [
    [3, true, 'confirm', true],
    [4, false, 'rollback', true],
    [5, true, undefined, false],
    [6, false, undefined, false],
  ])
  t.match(await trancaJson(['sequence', 'get', 'doubted'], here), { next: '000004', inDoubt: 2 })
})

await t.test('no number returns that a database may have lost when it went back', async (t) => {
  const database = 7
  const about = { owner, name: 'behind', scope: { company: '', branch: '' } }
  /** The table has every mark that it is asked for, or only the new one. */
  async function checkTable(count: 0 | 1) {
    const request = { op: 'sequence.checkTable', database } as const
    let { task } = await session.request(request)
    while (task !== undefined)
      ({ task } = await session.request({ ...request, task, counts: task.spans.map(() => count) }))
  }
  const behind = counter('behind')
  await behind.use(1)
  const draw = () => session.request({ op: 'sequence.reserve', ...about, database })
  const open = [await draw(), await draw()]
  await (await behind.reserve()).depart('transactionLost')
  await checkTable(1)
  await checkTable(0)
  for (const { value, id } of open)
    t.match(await session.request({ op: 'sequence.rollback', ...about, value, id: id!, database }), {
      held: true,
    })

  const repair = (...numbers: number[]) =>
    tranca(
      [
        'sequence',
        'reconcile',
        'behind',
        file('behind', ...numbers),
        '--rows',
        `${numbers.length}`,
        '--grace',
        '0',
        '--repair',
      ],
      here,
    )
  const state = () => trancaJson(['sequence', 'get', 'behind'], here)
  t.match(
    (await repair(1)).stdout,
    /000002 +1 +database went back.*000004 +1 +in doubt, no document.*--settle/s,
  )
  t.match(await state(), { next: '000005', inDoubt: 3 })
  t.match((await repair(1, 3)).stdout, /000003 +1 +now confirmed/)
  await trancaJson(['sequence', 'declare', 'behind', '2', '--lost', '--reason', 'lost in failover'], here)
  t.match(await repair(1, 3), { code: 0, stdout: /000004 +1 +in doubt, no document/ })
  t.match(await state(), { next: '000005', inDoubt: 1 })
})

await t.test('letters follow the order of the sequence', async (t) => {
  const letters = counter('letters', { digits: 'soma1', width: 3, start: '998' })
  await letters.use(5)
  t.strictSame(shown(await compare('letters', ['998', '99C'])), ['lost 999..99B'])
  await counter('turn', { digits: 'soma1', width: 3, start: '098' }).use(4)
  t.strictSame(shown(await compare('turn', ['98', '09A', '101'])), ['lost 099..100', 'neverIssued 09A'])
})

await t.test('one file has several branches and periods, written in several ways', async (t) => {
  const form = { prefix: 'PV/', reset: 'year' } as const
  const past = counter('pv', form, { branch: '0101', period: '2020' })
  const hole = await past.reserve()
  await past.use(1)
  await hole.rollback()
  await counter('pv', form, { branch: '0101', period: '2021' }).use(2)
  await counter('pv', form, { branch: '0102', period: '2021' }).use(1)
  const rows = [
    'filial;ano;numero',
    '101;2019;77',
    '0101;2020-12-31 23:59:00;PV/000002',
    '101  ;20210105;1',
    '0101;2021;PV/2  ',
    '0101;2021;NULL',
  ]
  const run = (...args: string[]) => tranca(['sequence', 'reconcile', 'pv', '--grace', '0', ...args], here)
  const all = file('pv.csv', ...rows)
  const json = await run(all, '-o', 'json')
  t.strictSame(
    [json.code, shown(JSON.parse(json.stdout))],
    [exitCodes.refused, ['lost 0102 2021 000001', 'missing 0101 2020 000001']],
  )
  const { stdout } = await run(all)
  t.match(stdout, /0102 +2021 +000001 +000001 +1 +confirmed, no document/)
  // Shorten the file's path before checking line widths, because the printed command contains it and is never wrapped.
  const lines = stdout.replaceAll(all, 'pv.csv').split('\n')
  t.strictSame(
    lines.filter((line) => line.length > 80),
    [],
  )
  t.equal(
    (await run(all, file('other.csv', 'branch,period,number', '0102,2021,1'), '--since', '2021')).code,
    0,
  )
  t.match((await run(file('bare.csv', 1))).stderr, /column "branch" is missing/)
  t.match(
    (await run(file('bad.csv', ...rows, '0101;2021;X/3'), '--lang', 'pt-BR')).stderr,
    /bad.csv: linha 7: 'X\/3' não é um número/,
  )

  t.match(
    (await tranca(['doctor'], here)).stdout,
    /pv\/0101\/2020 has 1 free number that no document will get/,
  )
  t.match(await trancaJson(['sequence', 'gaps', 'pv'], here), [{ from: '000001', kind: 'free' }])
  const issuer = ['--uf', 'SP', '--cnpj', '12.345.678/0001-95', '--model', '55', '--series', '1']
  t.match(await trancaJson(['sequence', 'gaps', 'pv', '--export', 'inutnfe', ...issuer], here), [
    { year: 2020, from: 1, to: 1 },
  ])
  t.equal((await run(all, '--branch', '101')).code, 0)
})

await t.test(
  'series are not mixed, and a number that a repair has marked must keep its document',
  async (t) => {
    const nf = counter('series')
    await nf.use(2)
    await (await nf.reserve()).rollback()
    const run = (...args: string[]) =>
      tranca(['sequence', 'reconcile', 'series', '--grace', '0', ...args], here)
    const both = file('series', 'F2_DOC|F2_SERIE', '1|1  ', '2|001', '1|2', '2|2', '3|2', '(5 rows)')
    t.match(await run(both, '--repair'), { code: exitCodes.usage, stderr: /line 4: .* series '1' and '2'/ })
    t.match(await run(both, '--series', '1'), { code: 0, stdout: /Documents: 2\. Differences: 0/ })
    t.match(await run(file('bare', 1), '--series', '1'), {
      code: exitCodes.usage,
      stderr: /needs the column "series"/,
    })
    t.strictSame(shown(await compare('series', [1, 2, 3], { repair: true })), ['free 000003 repaired'])
    await nf.use(1)
    t.strictSame(shown(await compare('series', [1, 2, 3, 4])), [])
    t.strictSame(shown(await compare('series', [1, 2, 4])), ['lost 000003'])
  },
)

await t.test('a moment belongs to the period that it has at the offset of the sequence', async (t) => {
  const form = { reset: 'month', utcOffsetMinutes: -180 } as const
  await counter('zones', form, { period: '2020-11' }).use(1)
  await counter('zones', form, { period: '2020-12' }).use(1)
  const november = [
    '2020-12-01 00:30:00+00',
    '2020-12-01T02:59:59.999Z',
    '2020-12-01 08:00:00.0000000 +05:30',
    '2020-11-30 23:59:59',
    '2020-12-01 12:30 AM UTC',
    new Date('2020-12-01T00:30:01Z'),
  ]
  const december = [
    '2020-12-01 03:00:00+00',
    '2020-11-30 22:00:00-05',
    '2020-12-01 00:30:00',
    new Date(2020, 11, 1),
    new Date('2020-12-01'),
  ]
  for (const [at, period] of november.entries()) {
    const documents = [
      { number: 1, period },
      { number: 1, period: december[at] ?? '2020-12' },
    ]
    t.strictSame(shown(await compare('zones', documents)), [], JSON.stringify(documents))
  }
  await t.rejects(compare('zones', [{ number: 1, period: '2020-12-01 00:30:00 CET' }]), /is no period/)
  await counter('eve', { ...form, reset: 'year' }, { period: '2020' }).use(2)
  const eve = ['01/01/2021 00:30:00 UTC', '15/06/2020 10:00:00 CEST'].map((period, at) => ({
    number: at + 1,
    period,
  }))
  t.strictSame(shown(await compare('eve', eve)), [])
})

await t.test(
  'the prefixes of several years are read in one run, and amendments are passed over',
  async (t) => {
    for (const period of ['2019', '2020', '2021'])
      await counter('inv', { reset: 'year', prefix: 'INV/2021/' }, { period }).use(1)
    const run = (...args: string[]) => tranca(['sequence', 'reconcile', 'inv', '--grace', '0', ...args], here)
    const numbers = ['INV/2019/000001', 'INV/2020/000.001', 'INV/2021/000001', 'INV/2021/000001-1']
    const dated = file(
      'dated',
      'number,period',
      ...numbers.map((number) => `${number},${number.slice(4, 8)}`),
    )
    const clean = { code: 0, stdout: /passed over.*: 1\.\nDocuments: 3\. Differences: 0/ }
    t.match(await run(dated, '--number-prefix', 'INV/2019/', '--number-prefix', 'INV/2020/'), clean)
    t.match(await run(file('undated', ...numbers), '--number-prefix', 'INV/{year}/'), clean)
    await t.rejects(compare('inv', [{ number: '000001-1', period: 2021 }]), /'000001-1' is no number/)
  },
)

await t.test('a prefix that names its period tells the counter of each document', async (t) => {
  for (const period of ['2020-11', '2020-12'])
    await counter('named', { reset: 'month', prefix: '{month}{year}' }, { period }).use(2)
  const documents = ['112020000001', { number: '112020000002', period: '2020-12-01' }, '122020000002']
  t.strictSame(shown(await compare('named', documents)), ['lost 2020-12 000001'])
  const past = ['A/2020/000001', 'A/2020/000002'].map((number) => ({ number, period: '2020-12' }))
  t.strictSame(shown(await compare('named', past, { prefix: 'A/{year}/', period: '2020-12' })), [])
  await t.rejects(compare('named', [{ number: 'X', period: '2020-12' }]), /expected one like 112026000001/)
})

await t.test('a table above the limit is refused before it is read', async (t) => {
  t.match(await tranca(['sequence', 'reconcile', 'nf', file('huge', 1), '--rows', '20000001'], here), {
    code: exitCodes.usage,
    stderr: /more than \d+ documents/,
  })
})

await t.test('an empty, cut or old input is not clean, and repairs nothing', async (t) => {
  const cut = counter('cut')
  await cut.use(2)
  await (await cut.reserve()).rollback()
  const run = (...args: string[]) => tranca(['sequence', 'reconcile', 'cut', '--repair', ...args], here)
  const inputs: [string[], RegExp][] = [
    [[file('empty')], /no document/],
    [[file('titles', 'number', '(0 rows)')], /no document/],
    [[file('cut', ' number', '--------', 3)], /without its count/],
    [[file('uncounted', 3)], /--repair needs to know/],
    [[file('short', 3), '--rows', '3'], /3 rows were expected, and 1/],
  ]
  for (const [args, cause] of inputs) t.match(await run(...args), { code: exitCodes.usage, stderr: cause })
  t.match(await trancaJson(['sequence', 'get', 'cut'], here), { free: 1 })
  const old = file('old', 1, '(1 row)')
  utimesSync(old, 1e9, 1e9)
  t.match(await run(old), { code: 0, stdout: /too new for this export: 1\./ })
})

await t.test('the name of a time zone is refused with the reason', async (t) => {
  const { code, stderr } = await tranca(
    ['sequence', 'configure', 'nf', '--utc-offset', 'Europe/Lisbon'],
    here,
  )
  t.strictSame([code, /fixed offset/.test(stderr)], [exitCodes.usage, true])
})

await t.test('a folder of invoices is compared, and a person picks the series', async (t) => {
  await counter('xml').use(2)
  const invoice = (series: number, number: number) =>
    `<NFe><infNFe><ide><mod>55</mod><serie>${series}</serie><nNF>${number}</nNF><tpAmb>1</tpAmb></ide><emit><CNPJ>11222333000181</CNPJ></emit></infNFe></NFe>`
  const folder = t.testdir({ 'a.xml': invoice(1, 1), 'b.xml': invoice(1, 2), 'c.xml': invoice(2, 70) })
  const args = ['sequence', 'reconcile', 'xml', folder]
  t.match(await tranca(args, here), { code: exitCodes.usage, stderr: /Which CNPJ/ })
  const chosen = [...args, '--cnpj', '11.222.333/0001-81', '--series', '1']
  t.equal((await tranca(chosen, here)).code, 0)
  t.match(await tranca([...chosen, '--repair'], here), { stderr: /--repair needs to know/ })
  const io = memoryIo({ TRANCA_ADDRESSES: cluster.addresses.join() }, Date.now)
  t.equal(await runCommand(args, { ...io, ask: async () => '1' }), 0)
  t.match(io.err(), 'Read: CNPJ 11222333000181, model 55, series 1: 2 numbers, from 1 to 2.')
})

const exportOptions = '--export inutnfe --uf SP --cnpj 12.345.678/0001-95 --series 1 --model 65'.split(' ')

await t.test('an export needs the model, and withholds a gap that has a document', async (t) => {
  for (const [name, branch] of [
    ['inut', '01'],
    ['inut', '02'],
    ['inut2', '02'],
  ] as const) {
    const nf = counter(name, {}, { branch })
    await nf.use(1)
    await nf.set('000005')
  }
  const gaps = (branch: string) => ['sequence', 'gaps', 'inut', '--branch', branch]
  const exported = (branch: string) => [...gaps(branch), ...exportOptions]
  const documents = file('inut.csv', 'number', 1, 3)
  const compared = (name: string, branch: string, ...more: string[]) =>
    tranca(['sequence', 'reconcile', name, documents, '--branch', branch, '--grace', '0', ...more], here)
  t.match((await compared('inut', '01')).stdout, 'on a document, but a gap')
  t.match((await compared('inut2', '02')).stdout, 'on a document, but a gap')

  t.match(await tranca(exported('02').slice(0, -2), here), {
    code: exitCodes.usage,
    stderr: '--model: missing',
  })
  t.match(await tranca(exported('02'), here), { code: exitCodes.refused, stdout: /^$/, stderr: 'a jump' })
  const other = await tranca([...exported('02'), '--lost'], here)
  t.match(other.stdout, '<mod>65</mod>')
  t.match(other.stderr, /^Declarations written: 1 .* Sign and send/, 'only its own counter counts')

  const before = await trancaJson(gaps('01'), here)
  const script = await tranca(exported('01'), here)
  t.match(script.stderr, /Not exported: inut\/01: 000002\.\.000005 \(4\).*found a\s+document.*--settle/s)
  t.strictSame([script.stdout, await trancaJson(gaps('01'), here)], ['', before])

  t.match(await compared('inut', '01', '--settle', '--yes', '--rows', '2', '--answer', 'complete=yes'), {
    code: 0,
  })
  const again = await tranca([...exported('01'), '-o', 'json'], here)
  t.strictSame(again.stderr, '', 'the advice releases the other numbers')
  t.match(JSON.parse(again.stdout), [
    { from: 2, to: 2 },
    { from: 4, to: 5 },
  ])
})

await t.test('gaps that only an omitted company or branch hides are mentioned', async (t) => {
  const nf = counter('omitted', {}, { company: '01', branch: '0101' })
  await nf.use(1)
  await nf.set('000005')
  const gaps = (...options: string[]) => tranca(['sequence', 'gaps', 'omitted', ...options], here)
  for (const options of [
    ['--company', '01'],
    ['--branch', '0101', ...exportOptions],
    ['--company', '01', '--branch', '0102'],
  ])
    t.match(await gaps(...options), { code: 1, stderr: '--company 01 --branch 0101' }, 'no such counter')
  await counter('omitted', {}, { company: '01', branch: '' }).use(1)
  const warns = async (...options: string[]) => {
    const { code, stderr } = await gaps(...options)
    t.equal(code, 0)
    return stderr.includes('Give both --company and --branch')
  }
  t.ok(await warns('--company', '01'))
  t.notOk(await warns('--company', '01', '--branch', '0101'))
})
