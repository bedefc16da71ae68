// Needs: databases
// What an administrator does about a stuck counter, lost numbers and a copy for tests, with the real programs.
import { AsyncResource } from 'node:async_hooks'
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { connect } from '@tranca/client'
import { startDevCluster } from '@tranca/dev-cluster'
import { MariaDb } from '@tranca/testbed/mariadb'
import { Postgres } from '@tranca/testbed/postgres'
import type pg from 'pg'
import t from 'tap'

t.setTimeout(800_000)

const root = fileURLToPath(new URL('../../../../../', import.meta.url))
const folder = t.testdir()
const [postgres, mariadb, cluster] = await Promise.all([
  Postgres.open(),
  MariaDb.open(),
  startDevCluster({ directory: join(folder, 'cluster'), members: 1, ports: 'free' }),
])
t.teardown(() => Promise.all([postgres.close(), mariadb.close(), cluster.close()]))
await cluster.whenReady({ timeoutMs: 300_000 })

function shell(script: string) {
  const tranca = `tranca() { "${process.execPath}" "${root}packages/cli/bin/tranca.js" "$@"; }`
  const { host, port, user, password } = postgres.address
  const env = {
    PATH: process.env.PATH,
    HOME: folder,
    TRANCA_ADDRESSES: cluster.addresses.join(','),
    TRANCA_TIMEOUT: '60s',
    ...{ PGHOST: host, PGPORT: String(port), PGUSER: user, PGPASSWORD: password },
    MYSQL_PWD: mariadb.address.password,
  }
  const { status, stdout, stderr } = spawnSync('bash', ['-ec', `${tranca}\n${script}`], {
    env,
    encoding: 'utf8',
  })
  return { status, stdout, said: (stdout + stderr).replace(/\s+/g, ' ') }
}

function succeed(script: string): string {
  const { status, stdout, said } = shell(script)
  if (status !== 0) throw new Error(`${script}: ${said}`)
  return stdout
}

const spec = { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' } as const

/** Starts an ERP, posts invoices and ends it. Returns the number of each invoice, or the error. */
async function post(
  database: string,
  namespace: string,
  count: number,
  name = 'nf',
  atOnce = 1,
): Promise<string[]> {
  const pool = postgres.pool({ database })
  const session = await connect({ addresses: cluster.addresses, namespace, ttlMs: 120_000 })
  try {
    const numbers = await session.numbers(pool)
    const sequence = session.owner('erp').sequence(name, { company: '01', spec })
    const results: string[] = []
    const elsewhere = new AsyncResource('another user')
    const postOne = (whenDrawn: () => Promise<unknown>): Promise<string> =>
      numbers
        .transaction(async (connection, draw) => {
          const { text } = await draw(sequence)
          await whenDrawn()
          await (connection as pg.PoolClient).query('INSERT INTO invoice VALUES ($1)', [text])
          return text
        })
        .catch((error: Error) => error.message)
    // In the first two rounds, each of `atOnce` invoices keeps its number open until the next one has ended.
    const postNested = async (left: number): Promise<void> => {
      results.push(
        await postOne(async () => left > 1 && elsewhere.runInAsyncScope(postNested, null, left - 1)),
      )
    }
    await postNested(atOnce)
    if (atOnce > 1) await postNested(atOnce)
    while (results.length < count) await postNested(1)
    numbers.close()
    return results
  } finally {
    await session.close()
    await pool.end()
  }
}

const create = (database: string) =>
  succeed(`createdb ${database}; psql -X ${database} -c 'CREATE TABLE invoice (number TEXT PRIMARY KEY)'`)

await t.test(
  'imported numbers are set aside, and the advice of doctor works when it is pasted',
  async (t) => {
    create('imported')
    succeed(`psql -X imported -c "INSERT INTO invoice VALUES ('000001'), ('000002')"`)
    const results = await post('imported', 'shop 1', 10, "Ana's nf", 3)
    t.equal(results.filter((one) => /duplicate key/.test(one)).length, 2)
    const advice = /(tranca sequence reconcile --settle -n 'shop 1')/.exec(shell('tranca doctor').said)
    succeed(`psql -X imported -c "SELECT 'Ana''s nf' AS sequence, number FROM invoice" | ${advice![1]} --yes`)
    t.notMatch(shell('tranca doctor').said, /set aside/)
  },
)

for (const [namespace, server] of Object.entries({ 'keys-pg': postgres, 'keys-maria': mariadb })) {
  await t.test(`${namespace}: only a stored document moves a counter`, async (t) => {
    type Sql = { query(sql: string): Promise<unknown>; end(): Promise<void> }
    const first: Sql = server.pool({})
    await first.query('CREATE DATABASE unique_keys')
    await first.end()
    const pool: Sql = server.pool({ database: 'unique_keys' })
    const session = await connect({ addresses: cluster.addresses, namespace, ttlMs: 120_000 })
    t.teardown(() => session.close().then(() => pool.end()))
    const numbers = await session.numbers(pool)
    const store = async (times: number, table: string, rows: string, options: object = {}) => {
      const sequence = session.owner('erp').sequence(table, { company: '01', spec, ...options })
      const stored: number[] = []
      for (let time = 0; time < times; time++)
        await numbers
          .transaction(async (connection, draw) => {
            const { text } = await draw(sequence)
            await (connection as Sql).query(
              `INSERT INTO ${table} VALUES ${rows.replaceAll('#', `'${text}'`)}`,
            )
            stored.push(Number(text))
          })
          .catch((error: Error) => t.match(error.message, /duplicate/i))
      return stored
    }
    for (const sql of [
      'CREATE TABLE line (invoice CHAR(9), item VARCHAR(9), PRIMARY KEY (invoice, item))',
      'CREATE TABLE head (number VARCHAR(9) PRIMARY KEY)',
      'CREATE TABLE whole (nr INT UNIQUE)',
      "INSERT INTO head VALUES ('000002'), ('000003')",
      'INSERT INTO whole VALUES (1), (3)',
    ])
      await pool.query(sql)
    await store(6, 'line', "(#, 'bolt'), (#, 'bolt')")
    await store(6, 'line', "(#, '01'), (#, '01')")
    await store(6, 'head', '(#), (#)')
    t.strictSame(await store(6, 'whole', '(#)'), [])
    const { said } = shell('tranca doctor')
    t.match(said, /1 counter stands at a number that keeps failing.{0,20}whole\/01 000001/)
    t.strictSame(await store(2, 'line', "(#, 'bolt')"), [1, 2])
    t.strictSame(await store(5, 'head', '(#)'), [1, 4, 5])
    succeed(/tranca sequence set whole .*?document'/.exec(said)![0].replaceAll(' \\ ', ' '))
    t.strictSame(await store(3, 'whole', '(#)', { hasDocument: () => [] }), [2], 'a list is no answer')
    const hasDocument = async ({ value }: { value: string }) => Number(value) === 3
    t.strictSame(await store(3, 'whole', '(#)', { hasDocument }), [4, 5])
    await pool.query("INSERT INTO head VALUES ('000006')")
    const ofMany = numbers.transaction(async (connection, draw) => {
      for (let count = 0; count < 12; count++)
        await draw(session.owner('erp').sequence('head', { company: '01' }))
      await (connection as Sql).query("INSERT INTO head VALUES ('000006')")
    })
    await t.rejects(ofMany, /duplicate/i)
    t.strictSame(await store(1, 'head', '(#)'), [7], 'also among many single draws')
    await pool.query('CREATE TABLE long_key (a VARCHAR(99), b VARCHAR(99), nr VARCHAR(9), UNIQUE (a, b, nr))')
    await pool.query('CREATE TABLE hashed (digest CHAR(32) UNIQUE)')
    for (const [table, row] of Object.entries({
      long_key: "(REPEAT('a', 99), REPEAT('b', 99), #)",
      hashed: '(MD5(#))',
    })) {
      await pool.query(`INSERT INTO ${table} VALUES ${row.replace('#', "'000001'")}`)
      // PostgreSQL does not cut its error short, so the library finds the document.
      const isFound = server === postgres && table === 'long_key'
      t.equal((await store(5, table, row)).length, isFound ? 4 : 0)
      if (isFound) continue
      t.match(shell('tranca doctor').said, new RegExp(`STOPPED.*1 counter stands.{0,60}${table}/01 000001`))
      succeed(`tranca sequence set ${table} 1 --company 01 -n ${namespace} --reason typed`)
    }
  })
}

await t.test('a copy for tests posts at once, two nights in a row', async (t) => {
  const script = /```sh\n(dropdb.*?)```/s.exec(readFileSync(join(root, 'docs/sequences.md'), 'utf8'))![1]!
  create('prod')
  for (const first of [21, 42]) {
    await post('prod', 'production', 20)
    succeed(script)
    t.strictSame((await post('stag', 'staging', 3)).map(Number), [first, first + 1, first + 2])
    t.match(await post('stag', 'production', 1), [/staging, because this database is a copy for tests/])
    t.match(await post('prod', 'staging', 1), [/this one is for its copies for tests/])
    t.strictSame((await post('prod', 'production', 1)).map(Number), [first])
  }
  succeed('tranca sequence copy --from production -n staging -- psql -X stag')
  t.strictSame(await post('stag', 'staging', 1), ['000045'], 'the command alone can be repeated')

  const state = () =>
    succeed(
      `psql -XAt prod -c "SELECT * FROM tranca_numbers WHERE counter NOT LIKE '#mark%' ORDER BY 1, 2"; tranca sequence list -o json`,
    )
  const before = state()
  for (const [slip, answer] of [
    ['--from production -n staging -- psql -X prod', /may be production/],
    ['--from staging -n production -- psql -X stag', /has its own sequences/],
    ['--from prod -n staging -- psql -X stag', /a namespace that has sequences/],
    ['--from production -n staging -- psql -X nowhere', /"nowhere" does not exist/],
    ['--from production -n staging', /query tool/],
    ['--from staging -- psql -X stag', /the namespace for tests/],
  ] as const) {
    const { status, said } = shell(`tranca sequence copy ${slip}`)
    t.ok(status !== 0 && answer.test(said), said)
  }
  t.equal(state(), before)
})

await t.test('the same on MariaDB', async (t) => {
  const { host, port, user, database } = mariadb.address
  const login = `--no-defaults -h ${host} -P ${port} -u ${user}`
  const session = await connect({ addresses: cluster.addresses, namespace: 'maria', ttlMs: 120_000 })
  const pool = mariadb.pool({})
  const numbers = await session.numbers(pool)
  await numbers.transaction((_, draw) => draw(session.owner('erp').sequence('nf', { spec })))
  await session.close()
  await pool.end()
  succeed(
    `mariadb ${login} -e 'CREATE DATABASE stag'; mariadb-dump ${login} ${database} | mariadb ${login} stag`,
  )
  const copy = (name: string) =>
    `tranca sequence copy --from maria -n maria-test -- mariadb ${login} -vv ${name}`
  t.match(shell(copy(database)).said, /may be production/)
  succeed(copy('stag'))
  t.equal(JSON.parse(succeed('tranca sequence get nf -n maria-test -o json')).next, '000002')
})

await t.test('lost numbers are declared, exported and reported', async (t) => {
  create('lossy')
  await post('lossy', 'lossy', 9)
  const counter = 'nf --company 01 -n lossy'
  const declare = `tranca sequence declare ${counter} 7 9 --reason 'lost in a failover of the database'`
  t.match(shell(declare).said, /add --lost/)
  succeed(`${declare} --lost`)
  const issuer = '--uf 35 --cnpj 12.345.678/0001-95 --model 55 --series 1'
  t.match(
    succeed(`tranca sequence gaps ${counter} --export inutnfe ${issuer}`),
    '<nNFIni>7</nNFIni><nNFFin>9</nNFFin>',
  )
  succeed(`tranca sequence report ${counter} --out "$HOME/report.json"`)
  const { confirmed, gaps } = JSON.parse(readFileSync(join(folder, 'report.json'), 'utf8'))
  t.strictSame([confirmed, gaps.length, gaps[0].count, gaps[0].wasConfirmed], [6, 1, 3, true])
})

await t.test(
  'without a range, it declares what the cluster knows as lost, and the finding ends',
  async (t) => {
    create('behind')
    await post('behind', 'behind', 6)
    succeed('createdb -T behind earlier')
    await post('behind', 'behind', 3)
    succeed("dropdb behind; psql -X postgres -c 'ALTER DATABASE earlier RENAME TO behind'")
    const pool = postgres.pool({ database: 'behind' })
    const session = await connect({ addresses: cluster.addresses, namespace: 'behind', ttlMs: 120_000 })
    const numbers = await session.numbers(pool)
    const countMissing = async () => {
      const { databases } = await session.request({ op: 'sequence.databases', namespace: 'behind' })
      return databases.flatMap(({ missing }) => missing).reduce((sum, { count }) => sum + count, 0)
    }
    for (const endMs = Date.now() + 30_000; (await countMissing()) < 3 && Date.now() < endMs;)
      await numbers.settleDoubts()
    const declare =
      "tranca sequence declare nf --lost --yes -n behind --reason 'lost in a restore of the database'"
    t.match(shell(declare).said, "'nf' (company 01): 000007 to 000009 (3)")
    t.equal(await countMissing(), 0)
    t.match(shell(declare).said, 'knows no lost documents')
    await session.close()
    await pool.end()
  },
)

await t.test('the command line shows and reads a prefix with a period', async (t) => {
  succeed(
    "tranca sequence configure inv --kind fast --width 5 --reset year --utc-offset -03:00 --number-prefix 'INV/{year}/'",
  )
  t.equal(succeed('tranca sequence next inv --period 2025'), 'INV/2025/00001\n')
  t.match(succeed('tranca sequence list --prefix inv'), 'INV/2025/00002')
  t.match(succeed('tranca sequence lookup inv INV/2025/00001 --period 2025'), /(?<!not )issued/)
  t.match(shell('tranca sequence lookup inv INV/2025/00001 --period 2024').said, 'Add: --period 2025')
  t.match(shell("tranca sequence configure inv --number-prefix 'INV/{month}/'").said, 'exactly the period')
  t.match(shell('tranca sequence configure inv --number-prefix INV/2026/').said, 'get the same text')
})

await t.test('a short year is told from the earlier prefixes of its sequence', async (t) => {
  succeed(
    "tranca sequence configure short --kind fast --width 5 --reset year --utc-offset -03:00 --number-prefix 'F{yy}'",
  )
  const drawn = [1, 2, 3].map(() => succeed('tranca sequence next short --period 2025'))
  t.equal(drawn[2], 'F2500003\n')
  t.match(shell('tranca sequence lookup short F2500001 --period 2024').said, 'Add: --period 2025')
  const rows = "printf 'number\\nF00001\\nF202500002\\nF2500003\\n'"
  const { counters } = JSON.parse(
    succeed(`${rows} | tranca sequence reconcile short --number-prefix F --number-prefix 'F{year}' -o json`),
  )
  t.match(counters, { length: 1, 0: { documents: 3 } })
})

await t.test('the advice of doctor ends its warnings of a late start and of ignored settings', async (t) => {
  t.match(
    shell('tranca sequence configure again --reset year --utc-offset -03:00 --start 03047').said,
    'Every period begins at 03047',
  )
  const session = await connect({ addresses: cluster.addresses, namespace: 'turn', ttlMs: 120_000 })
  const spec = { kind: 'gapless', digits: 'decimal', width: 5, start: '00001', reset: 'year' } as const
  for (const [period, more] of [
    ['2024', { utcOffsetMinutes: -180 }],
    ['2025', { prefix: 'INV {year}/', utcOffsetMinutes: -240 }],
  ] as const) {
    const invoices = session
      .owner('u')
      .sequence('late', { spec: { ...spec, ...more }, period, seedIfAbsent: '03046' })
    await (await invoices.reserve()).confirm()
  }
  await session.close()
  t.match(succeed('tranca sequence lookup late 1 --period 2025 -n turn'), 'before the counter began')
  const advice = (): string[] =>
    succeed('tranca doctor -o json || true').match(/tranca sequence \w+ late [^;"]*/g) ?? []
  const [dismiss, ...cures] = [...new Set(advice())].sort(
    (a, b) => Number(b.includes('dismiss')) - Number(a.includes('dismiss')),
  )
  t.equal(cures.length, 3)
  for (const command of cures) succeed(command)
  t.strictSame(advice(), [])
  succeed(dismiss!)
})
