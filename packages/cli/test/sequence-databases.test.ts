// Needs: cluster
// What an administrator sees and decides after a database has lost confirmed numbers.
import { utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, type ResultOf } from '@tranca/client'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { startTestCluster, tranca } from './kit.ts'

t.setTimeout(800_000)

const state = t.testdir()
const cluster = await startTestCluster(join(state, 'cluster'), 1)
const session = await connect({ addresses: cluster.addresses, namespace: 'erp', ttlMs: 120_000 })
t.teardown(async () => {
  await session.close()
  await cluster.close()
})

const database = 7
const why = ['--reason', 'after the failover of the database']
const sequence = (...args: string[]) => tranca(['sequence', ...args], { state, addresses: cluster.addresses })
const inErp = (...args: string[]) => sequence(...args, '-n', 'erp')

async function lose(name: string, company: string, count: number): Promise<void> {
  const about = { owner: 'u', name, scope: { company, branch: '' } }
  const spec = { kind: 'gapless', digits: 'decimal', width: 3, start: '001' } as const
  for (let at = 0; at < count; at += 1) {
    const { value, id } = await session.request({ op: 'sequence.reserve', ...about, spec, database })
    await session.request({ op: 'sequence.confirm', ...about, value, id: id! })
  }
  await checkTable()
}

/** The table has the marks, and none of the numbers. */
async function checkTable(timeline = '1'): Promise<void> {
  const request = { op: 'sequence.checkTable', database, timeline } as const
  let { task } = await session.request(request)
  while (task !== undefined) {
    const { counter: marks, spans }: NonNullable<ResultOf<'sequence.checkTable'>['task']> = task
    const counts: number[] = spans.map(({ counter, from, to }) => Number(counter === marks && from === to))
    task = (await session.request({ ...request, task, counts })).task
  }
}

async function missing(): Promise<string[]> {
  const { databases } = await session.request({ op: 'sequence.databases', namespace: 'erp' })
  return databases[0]!.missing.map(({ name, scope, from, to }) => `${name}/${scope.company} ${from}..${to}`)
}

await lose('nf', '01', 9)
await lose('nf', '02', 3)
await lose('orders', '01', 2)
const all = ['nf/01 001..009', 'nf/02 001..003', 'orders/01 001..002']

await t.test('a loss shows in the lookup and in the report before it is declared', async (t) => {
  t.strictSame(await missing(), all)
  t.match((await inErp('lookup', 'nf', '4', '--company', '01')).stderr, 'database 7 lacks this number')
  const { stdout, stderr } = await inErp('report', 'nf', '--company', '01')
  t.strictSame(JSON.parse(stdout).missing, [{ from: '001', to: '009', count: 9, database }])
  t.match(stderr, 'not declared yet: 9')
})

await t.test('numbers that were not named are shown, and nothing happens without a yes', async (t) => {
  const declared = await inErp('declare', 'nf', '--lost', ...why)
  t.match(declared, { code: exitCodes.usage, stderr: /001 +009.*001 +003.*entered again.*\(12\).*--yes/s })
  const accepted = await inErp('databases', '--accept', '7', ...why)
  t.match(accepted, { code: exitCodes.usage, stderr: /orders +01.*\(14\).*--yes/s })
  for (const range of [
    ['10', '20'],
    ['5', '3'],
    ['1', '1000'],
  ])
    t.match(await inErp('databases', '--accept', '7', 'nf', ...range, '--company', '01', ...why), {
      code: exitCodes.usage,
      stderr: /Nothing was accepted/,
    })
  t.strictSame(await missing(), all)
})

await t.test('a forgotten namespace is named', async (t) => {
  for (const args of [
    ['get', 'nf'],
    ['declare', 'nf', '--lost', ...why],
    ['report', 'nf'],
  ])
    t.match(await sequence(...args), {
      code: exitCodes.refused,
      stderr: /namespace production, but in: erp. Repeat the command with -n erp\n/,
    })
  t.match((await sequence('databases', '--accept', '7', ...why)).stderr, 'Repeat the command with -n erp')
  t.match((await sequence('databases')).stderr, 'tranca sequence databases -n erp')
  t.match((await sequence('get', 'other')).stderr, 'The sequence does not exist;')
})

await t.test('numbers that were entered again are accepted alone, and the rest is declared', async (t) => {
  t.match(await inErp('databases', '--accept', '7', 'nf', '3', '5', '--company', '01', ...why), {
    code: 0,
    stdout: /nf +01 +- +- +003 +005/,
    stderr: /on documents now: 3/,
  })
  t.strictSame(await missing(), ['nf/01 001..002', 'nf/01 006..009', ...all.slice(1)])
  t.equal((await inErp('lookup', 'nf', '4', '--company', '01')).stderr, "Counter: 'nf' (company 01).\n")
  await inErp('declare', 'nf', '--lost', '--yes', '--company', '01', ...why)
  const report = JSON.parse((await inErp('report', 'nf', '--company', '01')).stdout)
  t.strictSame([report.confirmed, report.gaps.length, report.missing], [3, 2, undefined])
  await inErp('databases', '--accept', '7', 'orders', '--yes', ...why)
  t.strictSame(await missing(), ['nf/02 001..003'])
  t.match((await inErp('databases', '--accept', '7', '--yes', ...why)).stdout, /nf +02 +- +- +001 +003/)
  t.strictSame(await missing(), [])
})

function documents(...numbers: number[]): string {
  const path = join(state, 'documents.txt')
  writeFileSync(path, ['number', ...numbers, `(${numbers.length} rows)`, ''].join('\n'))
  return path
}

await t.test('the documents decide about missing rows, and correct a wrong declaration', async (t) => {
  await lose('rows', '01', 6)
  const old = documents(1, 2, 3, 4, 5, 6)
  utimesSync(old, 1e9, 1e9)
  t.match((await inErp('reconcile', 'rows', old)).stdout, /cannot decide:\s6/)
  t.match((await inErp('reconcile', 'rows', documents(1, 2, 6))).stdout, 'with --settle')
  t.strictSame(await missing(), ['rows/01 003..005'])
  t.match(
    (await inErp('databases', '--accept', '7', '--nothing-lost', '--yes', ...why)).stderr,
    'Nothing was returned',
  )
  const counts = async () => {
    const { confirmed, gaps } = JSON.parse((await inErp('report', 'rows', '--company', '01')).stdout)
    return [confirmed, gaps.length, await missing()]
  }
  for (let times = 0; times < 2; times += 1)
    t.equal((await inErp('reconcile', 'rows', documents(1, 2, 6), '--settle', '--yes')).code, 0)
  t.strictSame(await counts(), [3, 1, []])
  t.equal((await inErp('reconcile', 'rows', documents(1, 2, 3, 5, 6), '--repair')).code, 0)
  t.strictSame(await counts(), [5, 1, []])
})

await t.test(
  'after a switchover, a repair confirms the stored numbers, and one command returns the rest',
  async (t) => {
    await lose('open', '01', 1)
    const about = { owner: 'u', name: 'open', scope: { company: '01', branch: '' }, database }
    const open = await Promise.all([2, 3, 4].map(() => session.request({ op: 'sequence.reserve', ...about })))
    await checkTable('2')
    for (const { value, id } of open)
      await session.request({ op: 'sequence.rollback', ...about, value, id: id! })
    await inErp('reconcile', 'open', documents(1, 2), '--repair')
    const command = ['databases', '--accept', '7', '--nothing-lost', '-n', 'erp', ...why]
    t.match(await sequence(...command), { code: exitCodes.usage, stderr: /003 +004.*issued again/s })
    t.strictSame(await missing(), ['open/01 003..004'])
    const idle = await connect({ addresses: cluster.addresses, namespace: 'erp' })
    // Its table has only old marks.
    const onOldServer = { op: 'sequence.checkTable', database, timeline: '1' } as const
    for (let { task } = await idle.request(onOldServer); task !== undefined;)
      ({ task } = await idle.request({
        ...onOldServer,
        task,
        counts: task.spans.map(({ from, to }) => Number(Number(from) === 0 && from < to)),
      }))
    for (const args of [command, ['declare', 'open', '--lost', '-n', 'erp', ...why]])
      t.match((await sequence(...args, '--yes')).stderr, 'two tables answer for database 7')
    await idle.close()
    for (const count of [2, 0]) t.match((await sequence(...command, '--yes')).stderr, `returned: ${count}`)
    t.equal((await session.request({ op: 'sequence.reserve', ...about })).value, '003')
  },
)

await t.test('a placeholder that is nearly right gets a warning', async (t) => {
  const configure = async (prefix: string) =>
    (
      await inErp(
        'configure',
        'pv',
        '--kind',
        'fast',
        '--reset',
        'year',
        '--utc-offset',
        '-03:00',
        '--number-prefix',
        prefix,
      )
    ).stderr
  t.match(await configure('PV/{YEAR}/'), "'{YEAR}' in the prefix is printed as it is")
  t.match(await configure('PV/%(year)s/'), "'%(year)s' in the prefix")
  t.notMatch(await configure('PV/{year}/'), 'printed as it is')
})
