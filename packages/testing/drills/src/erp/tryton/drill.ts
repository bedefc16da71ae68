import { hostname } from 'node:os'
import { join } from 'node:path'
import { NotInTimeError, until } from '@tranca/tool/until'
import { type Check, defineDrill } from '../../runner.ts'
import { runBenchmark } from './benchmark.ts'
import type { HeldCommit } from './commit-proxy.ts'
import { createCompany } from './company.ts'
import { type Fault, faults } from './faults.ts'
import { DATABASE, type TrytonServer } from './server.ts'
import { openServers, openSite, type Site } from './site.ts'
import { SERIES } from './system.ts'
import { LOGINS, Users } from './users.ts'
import { judge, STALL_S } from './verdict.ts'

const ROUNDS = 4
const INVOICES_PER_STEP = 2

interface World extends Site {
  readonly servers: readonly TrytonServer[]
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
    return values.benchmark ? runBenchmark(site) : runFaults(await openWorld(site), plan)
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
  return { ...site, servers, users, invoicesBefore: company.invoicesBefore }
}

async function runFaults(world: World, plan: readonly Fault[]): Promise<Check[]> {
  const { cluster, servers, users, say } = world
  const stalls: string[] = []
  await workGoesOn(world)
  try {
    for (const [index, fault] of plan.entries()) {
      await runFault(world, fault, servers[index % servers.length]!)
      say(`  ${fault.name.padEnd(40)} ${users.posted.length} invoices posted`)
    }
    await users.stop()
    await numbersAreSettled(world)
  } catch (error) {
    if (!(error instanceof NotInTimeError)) throw error
    stalls.push(`${error.message}; the last failure was ${users.lastFailure || 'none'}`)
    await users.stop()
  }
  const deaths = [
    ...cluster.deaths,
    ...servers.filter((one) => !one.isRunning).map(({ name }) => `${name} is down`),
  ]
  return [...(await judge(world)), { promise: 'each fault was survived', violations: [...stalls, ...deaths] }]
}

async function runFault(world: World, fault: Fault, server: TrytonServer): Promise<void> {
  const { cluster } = world
  let commit: HeldCommit | undefined
  const held = server.proxy.holdCommit(fault.moment).then((one) => {
    commit = one
  })
  await Promise.race([held, expect(world, `a COMMIT at ${server.name}`, () => commit !== undefined)])
  const hasNoSession = async () => {
    const { sessions } = await cluster.admin.request({ op: 'session.list' })
    return sessions.every(({ client }) => client !== `${hostname()}:${server.pid}`)
  }
  await fault.run({
    ...world,
    server,
    commit: commit!,
    workGoesOn: () => workGoesOn(world),
    numbersAreSettled: () => numbersAreSettled(world),
    sessionHasEnded: () => expect(world, `the end of the session of ${server.name}`, hasNoSession),
  })
  await workGoesOn(world)
}

function workGoesOn(world: World): Promise<void> {
  const { posted } = world.users
  const wanted = posted.length + INVOICES_PER_STEP
  return expect(world, 'more invoices', () => posted.length >= wanted)
}

async function numbersAreSettled(world: World): Promise<void> {
  const { admin } = world.cluster
  const namespace = DATABASE
  const openNumbers = async () => {
    const { name, scope } = (await admin.request({ op: 'sequence.list', namespace })).sequences[0]!
    // A number moves from the first list to the second, so this order misses none.
    const { reserved } = await admin.request({ op: 'sequence.get', namespace, name, scope })
    const { numbers } = await admin.request({ op: 'sequence.inDoubt', namespace })
    return [...reserved, ...numbers].map(({ session, value }) => `${session} ${value}`)
  }
  let open = await openNumbers()
  await expect(world, 'settled numbers', async () => {
    const now = await openNumbers()
    open = open.filter((number) => now.includes(number))
    return open.length === 0
  })
}

async function expect(world: World, what: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
  await until(what, isDone, { timeoutMs: STALL_S * 1_000, pollMs: 250, signal: world.signal })
}
