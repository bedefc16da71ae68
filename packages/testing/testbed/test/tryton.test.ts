// Needs: tryton, time
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import t, { type Test } from 'tap'
import { createCompany } from '../src/erp/tryton/company.ts'
import { clientFolder, type Env, Installation } from '../src/erp/tryton/installation.ts'
import { type Series, System } from '../src/erp/tryton/system.ts'
import { Postgres } from '../src/postgres.ts'
import { Rig } from '../src/rig.ts'

const cache = fileURLToPath(new URL('../../../../../.tranca/tryton', import.meta.url))
const tests = join(clientFolder, 'tryton/test')
/** Without it, 7.0 runs every fifth scenario, and 6.0 none. */
const isWhole = process.env.TRANCA_SCENARIOS === 'all'
const PARTS = 2

t.setTimeout(1_800_000)

async function checkSeries(t: Test, series: Series): Promise<void> {
  // After a failure, no program may be left to wait for a database that is gone.
  const ended = new AbortController()
  const { signal } = ended
  t.teardown(() => ended.abort())
  const hasInvoices = series === '7.0' || isWhole
  const directory = t.testdir()
  const system = await System.open(series, cache, signal)
  const postgres = await Postgres.open()
  t.teardown(() => postgres.close())
  const cluster = await Rig.open(directory, signal)
  t.teardown(() => cluster.close())
  const installation = await Installation.open({ system, directory, postgres, cluster, signal })
  await installation.createDatabase('template', cache, hasInvoices ? 'account_invoice' : 'res')
  await installation.activateModule('template', '--language', 'pt')
  // Each test gets a copy, and with it the statistics for the planner.
  await postgres.query('VACUUM ANALYZE', 'template')
  const { ca, admin } = cluster.members.tls!
  const run = ([file, ...args]: string[], env: Env): Promise<string> => {
    const all = { ...env, TRANCA_ADMIN: JSON.stringify([ca, admin.cert, admin.key]) }
    return installation.run(installation.python, ['-B', join(tests, file!), ...args], all)
  }

  await t.test('the module gives numbers, licenses and a lock', async (t) => {
    await postgres.query('CREATE DATABASE module TEMPLATE template')
    await t.resolves(run(['module_test.py'], { DB_NAME: 'module' }))
    // A copy of a database that has drawn numbers works without a repair.
    await postgres.query('CREATE DATABASE copy TEMPLATE module')
    await t.resolves(run(['module_test.py', '-k', 'continues_the_counter'], { DB_NAME: 'copy' }))
  })

  if (series === '7.0') {
    await t.test('invoices of one day are posted side by side', async (t) => {
      await postgres.query('CREATE DATABASE invoices TEMPLATE template')
      const COMPANY = JSON.stringify(await createCompany(installation, 'invoices', []))
      const TRANCA_SEED = process.env.TRANCA_SEED ?? '1'
      await t.resolves(run(['invoice_test.py'], { DB_NAME: 'invoices', COMPANY, TRANCA_SEED }))
    })
  }

  if (!hasInvoices) return
  await t.test("Tryton's invoice scenarios pass, with numbers from Tranca", async (t) => {
    // The short form has the main scenario, and that of the order of dates.
    const [first, step] = isWhole ? [0, 1] : [2, 5]
    const runPart = async (part: number) => {
      const env = { DB_NAME: `scenario${part}`, TEMPLATE: 'template' }
      const output = await run(['scenarios.py', String(first + part * step), String(PARTS * step)], env)
      return JSON.parse(output) as { installed: number; numbers: Record<string, string[]> }
    }
    const parts = await Promise.all(Array.from({ length: PARTS }, (_, part) => runPart(part)))
    const scenarios = parts.flatMap(({ numbers }) => Object.entries(numbers))
    t.equal(scenarios.length, Math.ceil((parts[0]!.installed - first) / step))
    for (const [name, numbers] of scenarios) {
      // This one posts no invoice.
      t.equal(numbers.length === 0, name === 'scenario_renew_fiscalyear.rst', `${name}: ${numbers.join(' ')}`)
    }
  })
}

t.test('Tryton 7.0', (t) => checkSeries(t, '7.0'))
t.test('Tryton 6.0', (t) => checkSeries(t, '6.0'))
