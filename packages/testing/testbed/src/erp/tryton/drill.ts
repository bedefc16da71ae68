import { join } from 'node:path'
import { defineDrill } from '../../runner.ts'
import { type FaultWorld, runFaults } from '../rig/run-faults.ts'
import { runBenchmark } from './benchmark.ts'
import { createCompany } from './company.ts'
import { faults } from './faults.ts'
import { DATABASE, type TrytonServer } from './server.ts'
import { openServers, openSite, type Site } from './site.ts'
import { SERIES } from './system.ts'
import { LOGINS, Users } from './users.ts'
import { judge } from './verdict.ts'

const ROUNDS = 4

interface World extends Site, FaultWorld<TrytonServer> {
  readonly users: Users
  readonly invoicesBefore: number
}

export const erp = defineDrill({
  name: 'erp',
  summary: 'two servers of the ERP Tryton post invoices under faults',
  about: `Starts PostgreSQL, two servers of the ERP Tryton, and a cluster with TLS and hardlocks. Users post invoices while
    the drill kills the leader, kills and freezes servers around their COMMIT, cuts one off, and restarts PostgreSQL. The
    verdict is SQL on Tryton's tables.`,
  needs: ['tryton'],
  options: {
    tryton: {
      about: '7.0 in a chroot of Debian 13, which needs root; or 6.0 from the packages of Debian 12',
      choices: SERIES,
      default: SERIES[0],
    },
    short: { about: 'most faults once; without it, all faults four times' },
    'without-fix': {
      about:
        'the client confirms after the COMMIT and keeps no row in the database: the drill must then find a number twice',
    },
    benchmark: {
      about: 'no faults: counts the invoices that 8 users post with Tryton alone, and with the module',
      notWith: ['short', 'without-fix'],
    },
  },
  async run(values, context) {
    const site = await openSite(values.tryton, { ...context, cache: join(context.home, 'tryton') })
    if (values['without-fix']) await site.installation.takeFixOut()
    const plan = values.short ? faults.filter(({ isShort }) => isShort) : Array(ROUNDS).fill(faults).flat()
    if (values.benchmark) return runBenchmark(site)
    const world = await openWorld(site)
    const survival = await runFaults(world, plan)
    return [...(await judge(world)), survival]
  },
})

async function openWorld(site: Site): Promise<World> {
  const { installation, cache, defer, signal, say } = site
  say("Creating Tryton's database and a company")
  await installation.createDatabase(DATABASE, cache)
  const company = await createCompany(installation, DATABASE, LOGINS)

  say(`Tryton has posted ${company.invoicesBefore} invoices. Activating the module, starting two servers`)
  await installation.activateModule(DATABASE)
  const servers = await openServers(site)
  await Promise.all(servers.map((server) => server.start(signal)))
  const users = new Users()
  defer(() => users.stop())
  const urls = servers.map(({ url }) => url)
  await users.start(urls, company)
  return { ...site, servers, users, namespace: DATABASE, invoicesBefore: company.invoicesBefore }
}
