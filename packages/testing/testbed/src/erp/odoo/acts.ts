import type { Check } from '../../runner.ts'
import { type Fault, type FaultContext, killLeader, killServer } from '../rig/faults.ts'
import { runFaults } from '../rig/run-faults.ts'
import { Office } from './office.ts'
import { OdooError } from './rpc.ts'
import { OdooServer } from './server.ts'
import { type Site, TEMPLATE } from './site.ts'
import { Users } from './users.ts'
import { judge, queries } from './verdict.ts'

const DATABASE = 'erp'
const ORDERS_BEFORE = 3
const IMPORTED = 20
const HANDOVER_ROUNDS = 3

interface World extends Site {
  readonly servers: readonly OdooServer[]
  readonly offices: readonly Office[]
  readonly admin: Office
}

type Step = Fault<OdooServer>

/** A company adopts the module, lives through faults, and leaves it again. */
export async function runActs(site: Site): Promise<Check[]> {
  const world = await openWorld(site)
  const checks: Check[] = []
  for (const act of [importOrders, loseCluster, surviveFaults, handOverNoGap, handOverStandard])
    checks.push(...(await act(world)))
  return checks
}

async function openWorld(site: Site): Promise<World> {
  site.say('Starting two servers, and installing the module')
  await site.postgres.query(`CREATE DATABASE ${DATABASE} TEMPLATE ${TEMPLATE}`)
  const servers: OdooServer[] = []
  const offices: Office[] = []
  for (const name of ['erp1', 'erp2']) {
    servers.push(await OdooServer.open(site, { name, database: DATABASE, workers: 3 }))
    offices.push(await Office.open(site, servers.at(-1)!))
  }
  const admin = offices[0]!
  await admin.addLanguage('pt_BR')
  await admin.editSequence({ implementation: 'no_gap' })
  for (let count = 0; count < ORDERS_BEFORE; count++) await admin.order()
  await admin.adoptTranca()
  return { ...site, servers, offices, admin }
}

async function importOrders({ admin, postgres }: World): Promise<Check[]> {
  await admin.testAndImport(IMPORTED)
  return judge(postgres, DATABASE, { '"Test" and then "Import" skips no number': queries.missing() })
}

async function loseCluster({ admin, cluster, say }: World): Promise<Check[]> {
  say('Without the cluster')
  const names = cluster.members.members.map(({ name }) => name)
  for (const name of names) await cluster.members.kill(name)
  const expected = { en_US: 'Tranca does not answer', pt_BR: 'Tranca não responde' }
  const answers = Object.entries(expected).map(async ([lang, text]) => {
    const answer: unknown = await admin.order({ lang }).catch((error) => error)
    const isPlain =
      answer instanceof OdooError && answer.kind.endsWith('.UserError') && answer.message.includes(text)
    return isPlain ? [] : [`${lang}: ${answer}`]
  })
  const violations = (await Promise.all(answers)).flat()
  await Promise.all(names.map((name) => cluster.members.restart(name)))
  await cluster.whenReady()
  return [{ promise: 'without the cluster, users get a plain message in their language', violations }]
}

async function surviveFaults(world: World): Promise<Check[]> {
  const { admin, cluster, postgres, servers } = world
  const checks = await underLoad(world, 'faults', [
    { name: 'leader killed before a confirmation', moment: 'after', run: killLeader },
    { name: 'workers killed before a COMMIT', moment: 'before', run: killWorkers },
    step('"Test" and "Import"', () => admin.testAndImport(IMPORTED)),
    { name: 'server killed after its COMMIT', moment: 'after', run: killServer },
  ])
  // The last orders that failed have left their numbers to the next ones.
  const { sequences } = await cluster.admin.request({ op: 'sequence.list', namespace: DATABASE })
  for (let count = 0; count < sequences[0]!.free; count++) await admin.order()
  const { databases } = await cluster.admin.request({ op: 'sequence.databases', namespace: DATABASE })
  return [
    ...checks,
    ...(await judge(postgres, DATABASE, {
      'faults: no number is missing': queries.missing(),
      'faults: each number came from Tranca': queries.notFromTranca(ORDERS_BEFORE),
    })),
    {
      promise: 'faults: the cluster misses no row in the database',
      violations: databases.flatMap(({ missing }) => missing.map(({ from, to }) => `${from} to ${to}`)),
    },
    {
      promise: 'faults: Odoo repeated no transaction',
      violations: servers
        .filter((one) => one.repeatCount > 0)
        .map((one) => `${one.repeatCount} at ${one.name}`),
    },
  ]
}

async function handOverNoGap(world: World): Promise<Check[]> {
  const checks = await underLoad(world, '"No gap"', handovers(world.admin))
  const lists = world.servers.flatMap(
    ({ log }) => log.match(/(?<=were free, and stay unused: )[\d, ]+/g) ?? [],
  )
  const reported = lists.flatMap((list) => list.split(',').map(Number))
  const promise = `"No gap": just the ${reported.length} numbers that the module has named are missing`
  const sql = `${queries.missing(reported)} UNION ALL ${queries.used(reported)}`
  return [...checks, ...(await judge(world.postgres, DATABASE, { [promise]: sql }))]
}

/** Odoo's own counter skips numbers here. */
function handOverStandard(world: World): Promise<Check[]> {
  const { admin } = world
  return underLoad(world, '"Standard"', [
    step('ticked', () => admin.editSequence({ tranca_enabled: true })),
    step('implementation changed', () => admin.editSequence({ implementation: 'standard' })),
    step('Next Number raised', () => admin.editSequence({ number_next_actual: 50_000 })),
    step('step changed', () => admin.editSequence({ number_increment: 3 })),
    ...handovers(admin),
  ])
}

/** At their end, Odoo numbers. */
function handovers(admin: Office): Step[] {
  const untick = step('unticked', () => admin.editSequence({ tranca_enabled: false }))
  const tick = step('ticked', () => admin.editSequence({ tranca_enabled: true }))
  return [
    ...Array.from({ length: HANDOVER_ROUNDS }, () => [untick, tick]).flat(),
    step('uninstalled', () => admin.uninstallTranca()),
    step('installed and ticked', () => admin.adoptTranca()),
    untick,
  ]
}

async function underLoad(world: World, title: string, steps: readonly Step[]): Promise<Check[]> {
  world.say(`Under load: ${title}`)
  const users = new Users(world.offices)
  world.defer(() => users.stop())
  const survival = await runFaults({ ...world, users, namespace: DATABASE }, steps)
  const checks = await judge(world.postgres, DATABASE, {
    'no number twice': queries.twice,
    'no saved order is lost': queries.lost(users.posted),
  })
  return [survival, ...checks].map((check) => ({ ...check, promise: `${title}: ${check.promise}` }))
}

function step(name: string, work: () => Promise<unknown>): Step {
  const run = async ({ commit }: FaultContext): Promise<void> => {
    commit.pass()
    await work()
  }
  return { name, moment: 'before', run }
}

async function killWorkers({ server, commit, numbersAreSettled }: FaultContext<OdooServer>): Promise<void> {
  server.killWorkers()
  commit.drop()
  await numbersAreSettled()
}
