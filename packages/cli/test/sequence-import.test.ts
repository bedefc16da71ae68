// Needs: cluster
// Tables of counters and the settings of a sequence, against a cluster with TLS, as an administrator types the commands.
import { createHook } from 'node:async_hooks'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@tranca/client'
import t from 'tap'
import { exitCodes } from '../src/exit-codes.ts'
import { tranca, trancaJson } from './kit.ts'
import { SecureCluster } from './secure-kit.ts'

t.setTimeout(800_000)

const cluster = await SecureCluster.start(t, 1)
const why = ['--reason', 'taken over from the old system']
const place = ['--company', '01', '--branch', '0101']
const ask = (...args: string[]) => tranca([...args, ...cluster.adminOptions], cluster.surroundings)
const askJson = <T>(...args: string[]) =>
  trancaJson<T>([...args, ...cluster.adminOptions], cluster.surroundings)
const lastOf = async (...counter: string[]) =>
  (await askJson<{ last: string }>('sequence', 'get', ...counter)).last

function table(...lines: string[]): string {
  const file = join(cluster.directory, 'numbers.csv')
  writeFileSync(file, `${lines.join('\r\n')}\r\n`)
  return file
}

await t.test('a doubtful table is refused before any line is applied, or it gets a warning', async (t) => {
  const cut = await ask(
    'sequence',
    'import',
    table('name;company;branch;last;obs', 'nf;1;101;4711;x'),
    '--dry-run',
  )
  t.equal(cut.code, 0)
  t.match(cut.stderr, /no prefix: nf\. .*sequence configure/)
  t.match(cut.stderr, /not used: obs\.\nLine 2: check the zeros of company and branch 1\/101/)
  await askJson('sequence', 'set', 'nf', '000002', '--width', '6', ...place, ...why)
  const file = table('name;company;branch;last', 'order;01;0101;5', 'nf;1;101;4711')
  const refused = await ask('sequence', 'import', file, '--yes', ...why, '--lang', 'pt-BR')
  t.equal(refused.code, exitCodes.usage)
  t.match(refused.stderr, "linha 3: 'nf 1/101' parece 'nf 01/0101'")
  const totals = await ask('sequence', 'import', table('name;last', 'order;5', 'Total;5'), '--yes', ...why)
  t.match(totals, { code: exitCodes.usage, stderr: "line 3: 'Total' looks like a row of totals" })
  t.equal((await ask('sequence', 'get', 'order', ...place)).code, exitCodes.refused)
})

await t.test('many lines share a connection, and show progress', async (t) => {
  const count = 5_500
  const lines = (last: number) =>
    Array.from({ length: count }, (_, at) => `s${at % 1_100};B${Math.floor(at / 1_100)};${last}`)
  const many = ['--yes', ...why, '-n', 'many']
  for (const last of [5, 9]) {
    let connections = 0
    const hook = createHook({
      init(_id, type) {
        if (type === 'TCPCONNECTWRAP') connections += 1
      },
    }).enable()
    const { stderr } = await ask('sequence', 'import', table('name;branch;last', ...lines(last)), ...many)
    hook.disable()
    t.equal(
      stderr.replace(/^New sequences .*\n/m, ''),
      'Comparing 5500 lines with the cluster ...\nSet 5000 of 5500 ...\nSet: 5500. Left as they are: 0. Namespace: many.\n',
    )
    // The client connects again when a busy leader is silent for a moment.
    t.ok(connections >= 1 && connections < count / 100, `${connections} connections`)
  }
  const all = await askJson<{ last: string }[]>('sequence', 'list', '--limit', '9999', '-n', 'many')
  t.strictSame([all.length, [...new Set(all.map(({ last }) => last))]], [count, ['000000009']])
  const cut = await ask('sequence', 'list', '--limit', '2', '-n', 'many')
  t.match(cut.stderr, `2 of ${count} are shown`, 'a list that is cut names its total')
  const gaps = await askJson<{ filing: { state: string } }[]>('sequence', 'gaps', 's1099', '-n', 'many')
  t.strictSame(
    gaps.map(({ filing }) => filing.state),
    Array(5).fill('used'),
  )
})

await t.test('an import that was interrupted is completed by the same command', async (t) => {
  const set = (name: string, value: string, reason: string[]) =>
    askJson('sequence', 'set', name, value, '--width', '2', ...reason)
  for (const name of ['ours', 'theirs']) await set(name, '01', why)
  await set('ours', '09', why)
  await set('theirs', '09', ['--reason', 'forms that were destroyed'])
  await askJson('sequence', 'import', table('name;last', 'ours;9', 'theirs;9'), '--yes', ...why)
  const stateOf = async (name: string) =>
    (await askJson<{ filing?: { state: string } }[]>('sequence', 'gaps', name))[0]!.filing?.state
  t.strictSame([await stateOf('ours'), await stateOf('theirs')], ['used', undefined])
})

await t.test('configure changes only what is named, and the history has it', async (t) => {
  const spec = {
    kind: 'gapless',
    digits: 'soma1',
    width: 9,
    prefix: 'FT A/',
    start: '000000100',
    reset: 'year',
    utcOffsetMinutes: 60,
    reservationTtlMs: 5_000,
    warnBelow: 7,
  } as const
  const credentials = await cluster.credentials('admin', 'admin')
  const session = await connect({
    ...credentials,
    addresses: cluster.addresses,
    namespace: 'production',
    client: 'erp',
  })
  await session.request({ op: 'sequence.define', name: 'ft', spec })
  await session.close()
  const configured = async (...options: string[]) => {
    await askJson('sequence', 'configure', 'ft', ...options)
    return (await askJson<{ spec: object }>('sequence', 'get', 'ft')).spec
  }
  t.strictSame(await configured('--chained', 'yes', '--kind', 'gapless', '--width', '9'), spec)
  t.strictSame(await configured('--number-prefix', 'X'), { ...spec, prefix: 'X' })
  t.strictSame(await configured('--utc-offset', '-04:30'), { ...spec, prefix: 'X', utcOffsetMinutes: -270 })
  const { stdout } = await ask('history')
  t.match(
    stdout,
    /'ft' was configured: minutes from UTC: 60 → -270.*prefix: "FT A\/" → "X".*chained: no → yes/s,
  )
  t.equal(
    (await ask('sequence', 'configure', 'tf', '--number-prefix', 'X')).code,
    exitCodes.refused,
    'a typing error',
  )
  t.match(
    (await ask('sequence', 'configure', 'ft', '--utc-offset', '60')).stderr,
    'expected -14:00 to +14:00',
  )
  t.equal((await ask('sequence', 'configure', 'ft')).code, exitCodes.usage)
})

await t.test('a range that is corrected keeps its prefix and attachment', async (t) => {
  const range = [
    'sequence',
    'authorize',
    'folio',
    '001',
    '100',
    '--valid-from',
    '2026-01-01',
    '--utc-offset',
    '-03:00',
    ...why,
  ]
  await askJson(...range, '--valid-until', '2098-12-31', '--number-prefix', 'B', '--attachment', 'res. 18764')
  await askJson(...range, '--valid-until', '2099-12-31')
  const [found] = await askJson<Record<string, string>[]>('sequence', 'ranges', 'folio')
  t.strictSame([found!.prefix, found!.attachment, found!.validUntil], ['B', 'res. 18764', '2099-12-31'])
})

await t.test(
  'after a restore, a table with cut zeros releases nothing, and --accept lists what it releases',
  async (t) => {
    await cluster.kill(1)
    const from = cluster.dataOf(1)
    const { index } = await trancaJson<{ index: number }>(['backup', 'show', from], cluster.surroundings)
    await trancaJson(
      ['restore', '--from', from, '--config', cluster.configOf(1), '--index', String(index)],
      cluster.surroundings,
    )
    cluster.startMember(1)
    await cluster.whenServing()
    const set = (line: string) =>
      ask('sequence', 'set', '--file', table('name,company,branch,period,value', line), '--accept', ...why)
    const refused = await set('nf,1,101,,5')
    t.equal(refused.code, exitCodes.usage)
    t.match(refused.stderr, "line 2: 'nf 1/101' looks like 'nf 01/0101'")
    t.equal(
      (await ask('sequence', 'set', '--accept', ...place, ...why)).code,
      exitCodes.usage,
      'it would release all branches',
    )
    t.match((await ask('sequence', 'reserve', 'nf', ...place)).stderr, /is held/)
    const done = await set('nf,01,0101,,5')
    t.strictSame(
      done.stdout
        .trimEnd()
        .split('\n')
        .slice(1)
        .map((line) => line.split(/ +/).join(' ')),
      ['ours - - - 09', 'theirs - - - 09'],
    )
    t.match(done.stderr, 'Set: 1. Continued without a change: 2.\nNew counters may begin in: ')
    t.equal(await lastOf('nf', ...place), '000005')
  },
)
