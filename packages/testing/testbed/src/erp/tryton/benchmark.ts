import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import type { Check } from '../../runner.ts'
import { measureThroughput, sum, type Throughput } from '../rig/throughput.ts'
import { type Company, createCompany } from './company.ts'
import { scriptFolder } from './installation.ts'
import { InvoiceClient, TrytonError } from './rpc.ts'
import { openServers, type Site } from './site.ts'

const LOGINS = Array.from({ length: 8 }, (_, index) => `user${index + 1}`)
/** The longer wait shows what is possible where Tryton's own work does not fill the cores. */
const WAITS_MS = [200, 1_000] as const
const WARM_MS = 3_000
const MEASURED_MS = 15_000
/** More than a user can post in the time, who does nothing but wait. */
const DRAFTS = sum(WAITS_MS.map((waitMs) => (WARM_MS + MEASURED_MS) / waitMs + 1))

/** Lets users post invoices of one day as fast as they can: with Tryton alone, and then with the module. */
export async function runBenchmark(site: Site): Promise<Check[]> {
  const { postgres, installation, cache, signal } = site
  site.say(`Creating Tryton's database, a company and ${LOGINS.length * DRAFTS} drafts`)
  await installation.createDatabase('stock', cache)
  const company = await createCompany(installation, 'stock', LOGINS)
  const servers = await openServers(site)
  const urls = servers.map(({ url }) => url)
  const script = join(scriptFolder, 'waiting_server.py')
  const env = {
    TRYTOND_DATABASE__URI: installation.env().TRYTOND_DATABASE__URI!,
    // Tryton leaves the printing of invoices to a worker, and none runs.
    TRYTOND_QUEUE__WORKER: 'True',
  }
  const serving = async <T>(database: string, waitMs: number, work: () => Promise<T>): Promise<T> => {
    await postgres.query('VACUUM ANALYZE', database)
    const launch = { script, database, env: { ...env, WAIT_MS: String(waitMs) } }
    await Promise.all(servers.map((server) => server.start(signal, launch)))
    const result = await work()
    await Promise.all(servers.map((server) => server.kill()))
    return result
  }
  const drafts = await serving('stock', 0, () =>
    eachUser(urls, company, (client, url) => client.create(url, 0, DRAFTS)),
  )
  await postgres.query('CREATE DATABASE module TEMPLATE stock')
  await installation.activateModule('module')

  const left = { stock: drafts, module: structuredClone(drafts) }
  const errors: string[] = []
  for (const waitMs of WAITS_MS) {
    site.say(`${LOGINS.length} users, ${urls.length} servers, ${waitMs} ms of waiting in each posting`)
    site.say(`${''.padEnd(16)}invoices a second   errors   use of ${availableParallelism()} cores`)
    const row = async (name: string, database: keyof typeof left): Promise<Throughput> => {
      const work = () => measure(urls, { ...company, database }, left[database], signal)
      const result = await serving(database, waitMs, work)
      const cells = [result.perSecond.toFixed(1).padStart(17), String(result.errors.length).padStart(8)]
      site.say(`${name.padEnd(16)}${cells.join(' ')} ${(100 * result.busy).toFixed(0).padStart(14)} %`)
      return result
    }
    const stock = await row('Tryton alone', 'stock')
    const module = await row('with the module', 'module')
    errors.push(...module.errors)
    site.say(`The module posts ${(module.perSecond / stock.perSecond).toFixed(1)} times the invoices.\n`)
  }
  const misplaced = await postgres.query<{ number: string }>(
    `SELECT number FROM (SELECT number, row_number() OVER (ORDER BY number::int) AS place
      FROM account_invoice WHERE number IS NOT NULL) AS numbered WHERE number::int <> place`,
    'module',
  )
  return [
    { promise: 'no user of the module saw an error', violations: errors },
    { promise: 'no number is missing or used twice', violations: misplaced.map(({ number }) => number) },
  ]
}

function eachUser<T>(
  urls: readonly string[],
  company: Company,
  work: (client: InvoiceClient, url: string, index: number) => Promise<T>,
): Promise<T[]> {
  return Promise.all(
    LOGINS.map(async (login, index) => {
      const url = urls[index % urls.length]!
      return work(await InvoiceClient.signIn(url, company, login), url, index)
    }),
  )
}

/** It takes the posted invoices out of `drafts`, which has a list for each user. */
async function measure(
  urls: readonly string[],
  company: Company,
  drafts: readonly number[][],
  signal: AbortSignal,
): Promise<Throughput> {
  const users = await eachUser(urls, company, async (client, url) => ({ client, url }))
  const steps = users.map(({ client, url }, index) => async () => {
    await client.post(url, drafts[index]![0]!)
    drafts[index]!.shift()
  })
  return measureThroughput(steps, { warmMs: WARM_MS, measuredMs: MEASURED_MS, refusal: TrytonError, signal })
}
