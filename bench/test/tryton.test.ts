import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t from 'tap'
import { ErpCluster } from '../src/drill/erp/cluster.ts'
import { Postgres } from '../src/drill/erp/postgres.ts'
import { clientFolder, Installation } from '../src/drill/erp/tryton/installation.ts'

const cache = fileURLToPath(new URL('../../../.tranca/tryton', import.meta.url))
const tests = join(clientFolder, 'tryton/test')
const PARTS = 2

t.setTimeout(1_800_000)

const { signal } = new AbortController()
const directory = t.testdir()
const postgres = await Postgres.open()
t.teardown(() => postgres.close())
const cluster = await ErpCluster.open(directory, signal)
t.teardown(() => cluster.close())
const installation = await Installation.open({ directory, postgres, cluster, signal })
await installation.createDatabase('template', cache)
await installation.activateModule('template', '--language', 'pt')
// Each test gets a copy, and with it the statistics for the planner.
await postgres.query('VACUUM ANALYZE', 'template')

t.test('the module gives numbers, licenses and a lock', async (t) => {
  await postgres.query('CREATE DATABASE module TEMPLATE template')
  const { ca, admin } = cluster.members.tls!
  const env = { DB_NAME: 'module', TRANCA_ADMIN: JSON.stringify([ca, admin.cert, admin.key]) }
  await t.resolves(installation.run(installation.python, [join(tests, 'module_test.py')], env))
})

t.test("Tryton's invoice scenarios pass, with numbers from Tranca", async (t) => {
  // Without pg_restore in PATH, Tryton's tests copy the database that has the name of the file in their cache.
  await postgres.query('CREATE DATABASE "account_invoice-postgresql" TEMPLATE template')
  const cached = join(directory, 'scenarios')
  mkdirSync(cached)
  writeFileSync(join(cached, 'account_invoice-postgresql.dump'), '')
  const runPart = async (part: number) => {
    const args = [join(tests, 'scenarios.py'), String(part), String(PARTS)]
    const env = { DB_NAME: `scenario${part}`, DB_CACHE: cached, PATH: cached }
    const output = await installation.run(installation.python, args, env)
    return JSON.parse(output) as { installed: number; numbers: Record<string, string[]> }
  }
  const parts = await Promise.all(Array.from({ length: PARTS }, (_, part) => runPart(part)))
  const scenarios = parts.flatMap(({ numbers }) => Object.entries(numbers))
  t.equal(scenarios.length, parts[0]!.installed)
  for (const [name, numbers] of scenarios) {
    // This one posts no invoice.
    t.equal(numbers.length === 0, name === 'scenario_renew_fiscalyear.rst', `${name}: ${numbers.join(' ')}`)
  }
})
