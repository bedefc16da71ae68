// Needs: databases
// The script of the page about numbers, and what the real programs of PostgreSQL and MariaDB print.
import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { connect } from '@tranca/client'
import { startDevCluster } from '@tranca/dev-cluster'
import { counterKey } from '@tranca/protocol'
import { MariaDb } from '@tranca/testbed/mariadb'
import { Postgres } from '@tranca/testbed/postgres'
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

function shell(script: string, more: Record<string, string> = {}) {
  const tranca = `tranca() { "${process.execPath}" "${root}packages/cli/bin/tranca.js" "$@"; }`
  const { host, port, user, password, database } = postgres.address
  const env = {
    ...{
      PATH: process.env.PATH,
      HOME: folder,
      TRANCA_ADDRESSES: cluster.addresses.join(','),
      TRANCA_TIMEOUT: '60s',
    },
    ...{ PGHOST: host, PGPORT: String(port), PGUSER: user, PGPASSWORD: password, PGDATABASE: database },
    MYSQL_PWD: mariadb.address.password,
    ...more,
  }
  return spawnSync('bash', ['-c', `${tranca}\n${script}`], { env, encoding: 'utf8' })
}

const scriptOf = (page: string) =>
  /```bash\n(.*?)```/s.exec(readFileSync(join(root, 'docs', page), 'utf8'))![1]!

const session = await connect({ addresses: cluster.addresses, namespace: 'production' })
const about = { owner: 'erp', name: 'nf', scope: { company: '01', branch: '0101' } }
const spec = { kind: 'gapless', digits: 'decimal', width: 9, start: '000000001' } as const
for (let count = 0; count < 3; count += 1) {
  const { value } = await session.request({ op: 'sequence.reserve', ...about, spec })
  await session.request({ op: 'sequence.confirm', ...about, value })
}
await session.close()
for (const database of [postgres, mariadb]) {
  await database.query('CREATE TABLE invoice (company CHAR(4), branch INTEGER, number NUMERIC(9))')
  await database.query("INSERT INTO invoice VALUES ('01', 101, 1), ('01', 101, 3), ('01', 101, NULL)")
}

await t.test('a lost number is found in each form of output', async (t) => {
  const { host, port, user, database } = mariadb.address
  const mysql = `mariadb --no-defaults -h ${host} -P ${port} -u ${user} ${database}`
  const boxed = "psql -P linestyle=unicode -P border=2 -c '\\timing' -c BEGIN -c"
  for (const program of ['psql -c', 'psql -A -c', 'psql --csv -c', boxed, `${mysql} -e`, `${mysql} -t -e`]) {
    const { status, stdout, stderr } = shell(
      `${program} 'SELECT * FROM invoice' | tranca sequence reconcile nf`,
    )
    t.strictSame([status, stderr], [1, ''], program)
    t.match(stdout, /000000002 +1 +confirmed, no document.*Documents: 2\. Differences: 1\./s)
  }
  for (const [flag, columns] of [
    ['-vv', '*'],
    ['-vv', 'number'],
    ['-vvv', '*'],
    ['-vvv', 'number'],
  ]) {
    const { status, stdout, stderr } = shell(
      `${mysql} ${flag} -e 'SELECT ${columns} FROM invoice' | tranca sequence reconcile nf --repair`,
    )
    t.strictSame([status, stderr], [1, ''], `${flag} ${columns}`)
    t.match(stdout, /Documents: 2\. Differences: 1\./)
  }
})

await t.test('the daily script passes, and fails when its query does', async (t) => {
  const script = scriptOf('sequences.md')
  t.equal(scriptOf('pt-BR/sequencias.md'), script)
  await postgres.query("INSERT INTO invoice VALUES ('01', 101, 2)")
  t.match(shell(script), { status: 0, stdout: /Documents: 3\. Differences: 0\./ })
  t.match(shell(script, { PGDATABASE: 'gone' }), { status: 2, stderr: /did the query fail/ })
})

await t.test('a dump of tranca_numbers brings a counter to its table', async (t) => {
  const query =
    "SELECT * FROM tranca_numbers UNION ALL SELECT '#rows', '#', COUNT(*), 0, 0 FROM tranca_numbers"
  const { host, port, user, database } = mariadb.address
  const programs = [
    [postgres, 'psql -c', '000000004'],
    [mariadb, `mariadb --no-defaults -h ${host} -P ${port} -u ${user} ${database} -e`, '000000005'],
  ] as const
  const key = counterKey('production', 'nf', { ...about.scope, period: '' })
  const erp = await connect({ addresses: cluster.addresses, namespace: 'production', ttlMs: 600_000 })
  t.teardown(() => erp.close())
  for (const [server, program, value] of programs) {
    const pool = server.pool({})
    ;(await erp.numbers(pool)).close()
    await pool.end()
    await server.query(`INSERT INTO tranca_numbers VALUES ('${key}', '${value}', 9, 0, 0)`)
    t.match(shell(`${program} "${query}" | tranca sequence set --tables - --reason restored`), {
      status: 0,
      stdout: new RegExp(`production +nf +01 +0101 +${value} +0`),
    })
  }
})
