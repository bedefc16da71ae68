import type { Check } from '../../runner.ts'
import { measureThroughput, sum, type Throughput } from '../rig/throughput.ts'
import { Office } from './office.ts'
import { OdooError } from './rpc.ts'
import { OdooServer } from './server.ts'
import { type Site, TEMPLATE } from './site.ts'
import { judge, queries } from './verdict.ts'

const USERS = 8
const WORK_MS = 300
const WARM_ROUNDS = 6
const MEASURED_MS = 20_000
const SINGLE_ORDERS = 48
const TURNS = 6

interface Side {
  readonly title: string
  readonly server: OdooServer
  readonly office: Office
}

/** Users save sales orders of a "No gap" sequence as fast as they can: with Odoo alone, and with the module. */
export async function runBenchmark(site: Site): Promise<Check[]> {
  const { postgres, say } = site
  const sides = [await openSide(site, 'alone'), await openSide(site, 'module')] as const
  say(`\n${USERS} users and workers, ${WORK_MS} ms of waiting after each draw, for ${MEASURED_MS / 1_000} s`)
  say(row('', ['orders a second', 'errors', 'repeated', 'use of cores']))
  const alone = await manyUsers(site, sides[0])
  const module = await manyUsers(site, sides[1])
  say(`The module saves ${(module.perSecond / alone.perSecond).toFixed(1)} times the orders.`)

  say(`\nOne user: the mean time of ${SINGLE_ORDERS} orders`)
  say(row('waiting', [...sides.map(({ title }) => title), 'slower by']))
  for (const workMs of [WORK_MS, 0]) {
    const times = await oneUser(sides, workMs)
    const slower = `${(100 * (times[1]! / times[0]! - 1)).toFixed(1)} %`
    say(row(`${workMs} ms`, [...times.map((ms) => `${ms.toFixed(1)} ms`), slower]))
  }
  const { repeatCount } = sides[1].server
  return [
    { promise: 'no user of the module saw an error', violations: module.errors },
    {
      promise: 'with the module, Odoo repeated no transaction',
      violations: repeatCount > 0 ? [`${repeatCount} times`] : [],
    },
    ...(await judge(postgres, 'module', {
      'no number twice': queries.twice,
      'no number is missing': queries.missing(),
      'each number came from Tranca': queries.notFromTranca(0),
    })),
  ]
}

async function openSide(site: Site, database: 'alone' | 'module'): Promise<Side> {
  await site.postgres.query(`CREATE DATABASE ${database} TEMPLATE ${TEMPLATE}`)
  const server = await OdooServer.open(site, { name: database, database, workers: USERS, isDirect: true })
  const office = await Office.open(site, server)
  await office.editSequence({ implementation: 'no_gap' })
  if (database === 'module') await office.adoptTranca()
  // Each worker fills its caches. With Odoo's lock, most of them would not get that far.
  const warmUp = () => office.order({ workMs: WORK_MS, ...(database === 'alone' && { name: 'warm-up' }) })
  for (let round = 0; round < WARM_ROUNDS; round++) await Promise.all(Array.from({ length: USERS }, warmUp))
  return { title: database === 'module' ? 'with the module' : 'Odoo alone', server, office }
}

async function manyUsers({ say, signal }: Site, { title, server, office }: Side): Promise<Throughput> {
  const users = Array.from({ length: USERS }, () => () => office.order({ workMs: WORK_MS }))
  const result = await measureThroughput(users, {
    warmMs: 0,
    measuredMs: MEASURED_MS,
    refusal: OdooError,
    signal,
  })
  const { perSecond, errors, busy } = result
  say(row(title, [perSecond.toFixed(1), errors.length, server.repeatCount, `${(100 * busy).toFixed(0)} %`]))
  return result
}

/** The sides take turns, so that a busy moment of the machine slows both. */
async function oneUser(sides: readonly Side[], workMs: number): Promise<number[]> {
  const times = sides.map((): number[] => [])
  for (let turn = 0; turn < TURNS; turn++) {
    for (const [index, { office }] of sides.entries()) {
      const fromMs = performance.now()
      for (let count = 0; count < SINGLE_ORDERS / TURNS; count++) await office.order({ workMs })
      times[index]!.push(performance.now() - fromMs)
    }
  }
  return times.map((turns) => sum(turns) / SINGLE_ORDERS)
}

function row(title: string, cells: readonly (string | number)[]): string {
  return `${title.padEnd(15)}${cells.map((cell) => String(cell).padStart(16)).join('')}`
}
