// Needs: cluster
// A real restore, and the tables `tranca_numbers` of two databases that went on after the backup.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, reconcile, type SequenceSpec, type Session } from '@tranca/client'
import { counterKey } from '@tranca/protocol'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { tranca, trancaJson } from './kit.ts'
import { SecureCluster } from './secure-kit.ts'

t.setTimeout(800_000)

const cluster = await SecureCluster.start(t, 1)
const credentials = await cluster.credentials('erp', 'client')
const open = (namespace: string) =>
  connect({ addresses: cluster.addresses, ...credentials, namespace, ttlMs: 600_000, deadlineMs: 60_000 })
const ask = (...args: string[]) => tranca([...args, ...cluster.adminOptions], cluster.surroundings)
const askJson = async (...args: string[]) => JSON.parse((await ask(...args, '-o', 'json')).stdout)

type Row = readonly [string, string, number, number, number]
const [NORTH, SOUTH] = [11, 22]
const tables = new Map<number, Row[]>([NORTH, SOUTH].map((id) => [id, [['#database', '#', id, 0, 0]]]))

function counter(session: Session, name: string, form: Partial<SequenceSpec> = {}, place: object = {}) {
  const spec: SequenceSpec = { kind: 'gapless', digits: 'decimal', width: 4, start: '0001', ...form }
  const about = { owner: 'erp', name, scope: { company: '', branch: '', ...place } }
  const reserve = async (database = NORTH) => {
    const { value, id = 0, row } = await session.request({ op: 'sequence.reserve', ...about, spec, database })
    const number = { ...about, value, id }
    return {
      rollback: () => session.request({ op: 'sequence.rollback', ...number }),
      async commit(reservation = id) {
        tables.get(database)!.push([row!.counter, value, reservation, 0, row!.reservedMs])
        await session.request({ op: 'sequence.confirm', ...number })
      },
    }
  }
  return {
    reserve,
    async use(count: number, database = NORTH) {
      for (let at = 0; at < count; at += 1) await (await reserve(database)).commit()
    },
  }
}

/** As `psql --csv` prints the query. */
function fileOf(database: number, name = `${database}.csv`, edit = (lines: string[]) => lines): string {
  const rows = tables.get(database)!
  const lines = [
    'counter,serial_no,reservation,aborted,reserved_ms',
    ...rows.map(String),
    `#rows,#,${rows.length},0,0`,
  ]
  writeFileSync(join(cluster.directory, name), `${edit(lines).join('\n')}\n`)
  return join(cluster.directory, name)
}

const [production, shop] = [await open('production'), await open('shop')]
const nf = counter(production, 'nf')
const letters = counter(shop, 'pedido de venda', { digits: 'soma1', width: 3, start: '998' })
const yearly = (period: string, branch: string) =>
  counter(shop, 'yearly', { reset: 'year' }, { period, branch })
const [shared, doubted, behind] = ['shared', 'doubted', 'behind'].map((name) => counter(production, name))
await nf.use(1)
const [second, third, fourth] = [await nf.reserve(), await nf.reserve(), await nf.reserve()]
await nf.use(1)
await Promise.all([second.rollback(), third.rollback()])
await letters.use(1)
await yearly('2025', '01').use(2)
for (const one of [shared!, doubted!, behind!]) await one.use(1)
await behind!.use(1, SOUTH)
const pending = await doubted!.reserve(SOUTH)
await ask(
  'sequence',
  'set',
  'plain',
  '0007',
  '--kind',
  'gapless',
  '--width',
  '4',
  '--reason',
  'it uses no table',
)
const backup = join(cluster.directory, 'erp.tranca')
await ask('backup', '--out', backup)

await Promise.all([fourth.commit(), pending.commit()])
// Of the free numbers 2 and 3, only 2 is used. 6 is used, 7 never, and 8 in an emergency.
await nf.use(1)
await nf.reserve()
await nf.use(1)
await nf.reserve()
await (await nf.reserve()).commit(-5)
await letters.use(3)
await yearly('2026', 'SP 2').use(2)
await shared!.use(1, SOUTH)
await shared!.use(1)
await shared!.use(1, SOUTH)
await counter(shop, 'later').use(3)
await Promise.all([production.close(), shop.close()])

await cluster.kill(1)
const { index } = await trancaJson<{ index: number }>(['backup', 'show', backup], cluster.surroundings)
await trancaJson(
  ['restore', '--from', backup, '--config', cluster.configOf(1), '--index', String(index)],
  cluster.surroundings,
)
cluster.startMember(1)
await cluster.whenServing()

const unanswered = ['sequence', 'set', '--reason', 'restored from the backup', '--tables']
const set = unanswered.toSpliced(2, 0, '--answer', 'latest=yes')
async function release(...args: string[]) {
  const { released, remaining, accepted } = await askJson(...set, ...args)
  const shown = (rows: Record<string, string>[], last: string) =>
    rows.map((one) => `${one.namespace} ${one.name} ${one.last} ${one[last]}`).sort()
  return { released: shown(released, 'unused'), remaining: shown(remaining, 'obstacle'), accepted }
}

await t.test(
  'the held counters of all namespaces are one list, with the command that releases them',
  async (t) => {
    const { stdout, stderr } = await ask('sequence', 'list', '--held')
    t.match(stdout, /production +nf .*shop +yearly +01 +2025 +0002/s)
    t.match(stderr, 'tranca sequence reconcile --settle')
    t.notMatch((await ask('sequence', 'list', '--held', '-n', 'shop')).stdout, /production/)
  },
)

await t.test('the list of faults says that the outage began before the restore', async (t) => {
  t.match((await ask('history', '--faults')).stdout, 'the outage began earlier, at an unknown time')
})

await t.test('an output that is cut off or changed releases nothing', async (t) => {
  const cases: [(lines: string[]) => string[], RegExp][] = [
    [(lines) => lines.slice(0, -3), /may be cut off/],
    [(lines) => lines.toSpliced(3, 1), /the table has \d+ rows, and \d+ have arrived/],
    [
      (lines) => lines.map((line) => line.replace(/,\d{13}$/, ',1.7952E+12')),
      /line 3: '1.7952E\+12' is no value/,
    ],
    [(lines) => lines.map((line) => line.replace(/,\w+$/, '')), /"reserved_ms" is missing/],
  ]
  for (const [edit, stderr] of cases)
    t.match(await ask(...set, fileOf(SOUTH), fileOf(NORTH, 'bad.csv', edit)), {
      code: exitCodes.usage,
      stderr,
    })
  t.equal((await askJson('sequence', 'list', '--held')).length, 5)
})

await t.test('tables for which neither a person nor a client vouches release nothing', async (t) => {
  t.match(await ask(...unanswered, fileOf(NORTH), fileOf(SOUTH), '--all-databases', '--accept', '--yes'), {
    code: exitCodes.refused,
    stdout: /tax\sauthority.*latest=yes.*production +nf [ -]+0008.*Released: 0\./s,
  })
})

await t.test('with a database left out, only the counters without a trace of it are released', async (t) => {
  t.strictSame(await release(fileOf(NORTH), '--accept'), {
    released: ['shop pedido de venda 99B 0', 'shop yearly 0002 0', 'shop yearly 0002 0'],
    remaining: [
      'production behind 0002 tableBehind',
      'production doubted 0002 otherDatabase',
      'production nf 0008 holes',
      'production plain 0007 noRows',
      'production shared 0003 holes',
      'shop later 0003 unknown',
    ],
    accepted: [],
  })
  const { code, stdout } = await ask(...set, fileOf(NORTH))
  t.strictSame([code, stdout.split('\n').filter((line) => line.length > 80)], [exitCodes.refused, []])
  t.match(stdout, /LAST +FROM +TO\nproduction +nf +0008 +0007 +0007\nproduction +shared +0003 +0002 +0002\n/)
})

await t.test('a command that needs the period says how to give it', async (t) => {
  t.match(await ask('sequence', 'report', 'yearly', '--branch', '01', '-n', 'shop'), {
    code: exitCodes.refused,
    stderr: "--company '' --branch 01 --period 2025",
  })
})

await t.test('with all tables, only the numbers that were never used are left to declare', async (t) => {
  const files = [fileOf(NORTH), fileOf(SOUTH), '--all-databases']
  await ask(
    'sequence',
    'set',
    'later',
    '0003',
    '-n',
    'shop',
    '--kind',
    'gapless',
    '--width',
    '4',
    '--reason',
    'made again',
  )
  const remaining = ['production plain 0007 noRows']
  t.strictSame(await release(...files, '--accept'), {
    released: [
      'production behind 0002 0',
      'production doubted 0002 0',
      'production nf 0008 2',
      'production shared 0004 0',
    ],
    remaining,
    accepted: ['shop'],
  })
  const gaps: { from: string; to: string; filing?: object }[] = await askJson('sequence', 'gaps', 'nf')
  const unfiled = gaps.filter(({ filing }) => filing === undefined).map(({ from, to }) => `${from}..${to}`)
  t.strictSame(unfiled.sort(), ['0003..0003', '0007..0007'])
  t.strictSame(await askJson('sequence', 'list', '--in-doubt'), [])

  const session = await open('production')
  t.teardown(() => session.close())
  const report = {
    name: 'nf',
    scope: { company: '', branch: '' },
    used: ['0008'],
    unused: [],
    isRecorded: true,
  }
  t.strictSame((await session.request({ op: 'sequence.emergencyUse', ...report })).twice, [], 'a late report')
  await counter(session, 'nf').use(1)
  const lost = async (documents: number[]) =>
    (await reconcile(session, 'nf', () => documents, { graceMs: 0 })).differences.map(({ from }) => from)
  t.strictSame([await lost([1, 2, 4, 5, 6, 8, 9]), await lost([1, 2, 4, 5, 8, 9])], [[], ['0006']])
  t.strictSame(await release(...files), { released: [], remaining, accepted: [] }, 'the files are old now')
  t.match(await askJson('sequence', 'get', 'nf'), { last: '0009' })
})

await t.test('a client that knows more than the table decides where the counter goes on', async (t) => {
  const key = counterKey('production', 'plain', { company: '', branch: '', period: '' })
  tables.get(NORTH)!.push([key, '0008', 1, 0, Date.now()])
  const session = await open('production')
  t.teardown(() => session.close())
  const committed = [{ counter: key, value: '0012' }]
  await session.request({ op: 'sequence.checkTable', database: NORTH, committed })
  const said = async (): Promise<string[]> =>
    (await askJson('doctor')).findings
      .map(({ code }: { code: string }) => code)
      .filter((code: string) => ['committedAhead', 'newCountersHeld'].includes(code))
  t.strictSame((await said()).sort(), ['committedAhead', 'newCountersHeld'])
  t.match(await ask('sequence', 'set', 'plain', '0008', '--reason', 'from the table'), {
    code: exitCodes.refused,
    stderr: /A client saw number 0012/,
  })
  const stale = join(cluster.surroundings.state, 'stale.csv')
  writeFileSync(
    stale,
    (await ask('sequence', 'list', '--held', '--prefix', 'plain', '--export', 'csv')).stdout,
  )
  t.match(
    (await ask('sequence', 'set', '--file', stale, '--reason', 'as exported')).stderr,
    'old value for 1 held counter',
  )
  await session.request({
    op: 'sequence.checkTable',
    database: NORTH,
    committed: [{ counter: key, value: '0900' }],
  })
  const accept = ['sequence', 'databases', '--accept', String(NORTH), '--reason', 'a test program']
  t.match((await ask('doctor')).stdout, /0900\s+of\s+plain/)
  for (const count of [1, 0]) {
    t.match((await ask(...accept)).stderr, 'still counts')
    t.equal((await askJson(...accept, '--dismiss', 'plain', '900')).count, count)
  }
  t.match((await ask('history')).stdout, /0900 of plain/)
  const { released } = await askJson(...set, fileOf(NORTH), fileOf(SOUTH), '--all-databases', '--accept')
  t.match(released, [{ name: 'plain', last: '0012', unused: 4, isFromClient: true }])
  t.strictSame(await said(), [])
})
