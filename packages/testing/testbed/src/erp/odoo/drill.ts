import { join } from 'node:path'
import { DrillError } from '../../errors.ts'
import { type Check, defineDrill } from '../../runner.ts'
import { execute } from '../rig/execute.ts'
import { clientFolder, SYSTEM_PYTHON } from '../tryton/installation.ts'
import { runActs } from './acts.ts'
import { runBenchmark } from './benchmark.ts'
import { MODULE, openSite, type Site, TEMPLATE } from './site.ts'

const testFiles = {
  'upstream_test.py': "Odoo's tests of sequences pass, except the one for the lock error",
  'sequence_test.py': 'the tests of draws and hand-overs pass',
  'copies_test.py': 'the tests of copied and moved databases pass',
}

export const odoo = defineDrill({
  name: 'odoo',
  summary: 'two servers of the ERP Odoo save sales orders under faults',
  about: `Starts PostgreSQL, a cluster with TLS, and Odoo 19 from Debian's suite sid with the module's archive. Users save
    and import sales orders while the drill kills the leader and workers, and ticks, unticks and uninstalls. The verdict is
    SQL on Odoo's tables.`,
  needs: ['odoo'],
  names: {
    label: 'PART',
    choices: {
      tests: "the module's tests, and Odoo's own",
      orders: 'sales orders under faults and hand-overs',
    },
  },
  options: {
    benchmark: { about: 'in place of the parts: 8 users and one user, with Odoo alone and with the module' },
  },
  async run({ benchmark }, context) {
    const site = await openSite(context)
    if (benchmark) return runBenchmark(site)
    const has = (part: string) => context.names.length === 0 || context.names.includes(part)
    return [...(has('tests') ? await runTests(site) : []), ...(has('orders') ? await runActs(site) : [])]
  },
})

async function runTests(site: Site): Promise<Check[]> {
  const { postgres, command, settings, signal, say } = site
  const env = { ...site.env, PGDATABASE: 'tests', TRANCA_SETTINGS: JSON.stringify(settings) }
  await postgres.query(`CREATE DATABASE ${env.PGDATABASE} TEMPLATE ${TEMPLATE}`)
  await execute([...command, '-d', env.PGDATABASE, '-i', MODULE, '--stop-after-init', '--no-http'], {
    env,
    signal,
  })
  const checks: Check[] = []
  for (const [file, promise] of Object.entries(testFiles)) {
    say(`Running ${file}`)
    try {
      await execute([SYSTEM_PYTHON, '-B', join(clientFolder, 'odoo/test', file)], { env, signal }, file)
      checks.push({ promise, violations: [] })
    } catch (error) {
      if (signal.aborted || !(error instanceof DrillError)) throw error
      checks.push({ promise, violations: [error.message] })
    }
  }
  return checks
}
