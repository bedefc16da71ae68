import { mkdtempDisposableSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { type Admin, openAdmin } from '@tranca/client'
import { GatewayProcesses } from '@tranca/testbed/http/gateways'
import { type Machine, thisMachine } from '@tranca/testbed/machine'
import { installPeer } from '@tranca/testbed/peers/install'
import type { PeerServers } from '@tranca/testbed/peers/peer'
import { makePeerTls, tlsToEnv } from '@tranca/testbed/tls'
import { cpuSecondsOf, UsageError } from '@tranca/tool'
import pg from 'pg'
import { type OwnTarget, type Protection, startTarget } from '../measure/cluster.ts'
import { isWanted } from '../measure/rows.ts'
import { postgres } from '../peers/postgres/postgres.ts'
import { type Cell, type ClientName, cells, storesDocument, USERS_MAX } from './cells.ts'
import { programs, type RunningProgram, startProgram } from './programs.ts'
import { CREATE_INVOICES, scope } from './ways/way.ts'

const SETTLE_MS = 30_000
const SETTLE_POLL_MS = 20
/** The rounds of the warm-up of a runtime that compiles while it runs. Each is as long as a cell, up to a limit. */
const JIT_ROUNDS = 5
const ROUND_MS_MAX = 6_000
const needsLongWarmUp = (client: ClientName): boolean => !['python', 'asyncio', 'postgres'].includes(client)

interface Options extends Protection {
  readonly from: readonly ClientName[]
  readonly only: readonly string[] | undefined
  /** The length of a cell. */
  readonly seconds: number
  readonly home: string
  readonly signal: AbortSignal
  readonly onEvent: (text: string) => void
}

/** The figures of one client in one cell. Entries and processor times are for one call. */
export interface GuideRow extends Cell {
  readonly client: ClientName
  readonly perSecond: number
  readonly medianMs: number
  readonly entries: number
  readonly clientCpuMs: number
  /** The processor time of the leader and of the HTTP gateway together. */
  readonly leaderCpuMs: number
}

export interface GuideResult {
  readonly machine: Machine
  readonly seconds: number
  readonly rows: readonly GuideRow[]
  /** The clients that could not be built, have failed, or have left wrong documents. They have no rows. */
  readonly failed: readonly { readonly client: ClientName; readonly reason: string }[]
}

/** The servers that all clients use, one client after the other. */
interface Servers {
  readonly target: OwnTarget
  readonly admin: Admin
  readonly gateways: GatewayProcesses
  readonly postgres: PeerServers
  readonly folder: string
}

/** Measures the calls that the guides teach, from each client and on PostgreSQL alone. */
export async function runGuide(options: Options): Promise<GuideResult> {
  const { from, seconds, signal, onEvent } = options
  if (process.platform !== 'linux')
    throw new UsageError(`--guide: this is ${process.platform}, expected Linux`)
  const machine = thisMachine()
  await using stack = new AsyncDisposableStack()
  const servers = await startServers(options, stack)
  const rows: GuideRow[] = []
  const failed: GuideResult['failed'][number][] = []
  for (const client of from) {
    onEvent(client)
    try {
      rows.push(...(await measureClient(client, servers, options)))
    } catch (error) {
      signal.throwIfAborted()
      failed.push({ client, reason: Error.isError(error) ? error.message : String(error) })
    }
  }
  return { machine, seconds, rows, failed }
}

async function startServers(options: Options, stack: AsyncDisposableStack): Promise<Servers> {
  const { home, signal } = options
  const own = <T extends { close(): unknown }>(one: T): T =>
    stack.adopt(one, async () => void (await one.close()))
  await installPeer(postgres, signal)
  const target = own(await startTarget({ ...options, isLicensed: true }))
  if (target.unlicensed !== undefined) throw new Error(target.unlicensed)
  const folder = stack.use(mkdtempDisposableSync(join(home, 'guide-'))).path
  return {
    target,
    folder,
    admin: own(openAdmin(target.addresses, target.cluster.network)),
    gateways: own(await GatewayProcesses.open(target.cluster, 1, signal)),
    postgres: own(await postgres.start(folder, signal, target.tls && (await makePeerTls(folder)))),
  }
}

/** Each client has its own namespace and database, so all begin with empty tables. */
async function measureClient(client: ClientName, servers: Servers, options: Options): Promise<GuideRow[]> {
  const { only, seconds, signal, onEvent } = options
  const { command, env } = await programs[client](servers.folder, signal)
  const name = `guide_${client}`
  await query(servers.postgres.database!, `CREATE DATABASE ${name}`)
  const database = { ...servers.postgres.database, database: name }
  await query(database, CREATE_INVOICES)
  await using program = startProgram({ command, env: { ...env, ...envOf(database, servers) } }, signal)

  let documents = 0
  /** Runs a cell until the cluster has confirmed its numbers. */
  const run = async (cell: Cell, ms: number) => {
    const result = await program.run(cell, ms)
    if (!storesDocument(cell.call)) return result
    documents += result.calls
    if (client !== 'postgres') await untilConfirmed(servers.admin, name, documents)
    return result
  }

  const cellMs = 1_000 * seconds
  // The cells with all users come first, while the connections of the warm-up are still open.
  const wanted = cells.filter(({ id }) => isWanted(id, only)).toReversed()
  const warmUp = (cell: Cell, ms: number) => {
    // A session over HTTP may send only 65,536 commands in a minute, and all cells together send more.
    if (client === 'dotnet' || client === 'http') program.newSession()
    return run(cell, ms)
  }
  for (let round = 0; round < (needsLongWarmUp(client) ? JIT_ROUNDS : 1); round++)
    await warmUp({ id: 'warm-up', call: 'request', users: USERS_MAX }, Math.min(cellMs, ROUND_MS_MAX))
  const rows: GuideRow[] = []
  for (const cell of wanted.toSorted((a, b) => b.users - a.users)) {
    await warmUp(cell, cellMs / 6)
    const before = await usageOf(program, servers)
    const { calls, elapsedMs, medianMs } = await run(cell, cellMs)
    const after = await usageOf(program, servers)
    if (after.term !== before.term) throw new Error(`${cell.id}: the cluster has elected a leader meanwhile`)
    await checkDocuments(database, documents)
    const perCall = (key: keyof typeof after): number => (after[key] - before[key]) / calls
    const perSecond = (1_000 * calls) / elapsedMs
    onEvent(`  ${cell.id}: ${Math.round(perSecond)} a second`)
    rows.push({
      ...cell,
      client,
      perSecond,
      medianMs,
      entries: perCall('entries'),
      clientCpuMs: perCall('clientCpuMs'),
      leaderCpuMs: perCall('leaderCpuMs'),
    })
  }
  return rows
}

/** The variables that tell a program where the servers are. */
function envOf(database: pg.ClientConfig, { target, gateways, postgres }: Servers): Record<string, string> {
  const url = new URL(postgres.env!.LOAD_URL!)
  url.pathname = database.database!
  return {
    LOAD_ADDRESSES: target.addresses.join(),
    LOAD_GATEWAY: gateways.urls[0]!,
    LOAD_NAMESPACE: database.database!,
    LOAD_DATABASE: JSON.stringify(database),
    LOAD_URL: url.href,
    ...tlsToEnv('LOAD', target.tls),
  }
}

/** The totals since the start of each process. */
async function usageOf(program: RunningProgram, { admin, target, gateways }: Servers) {
  const statuses = (await admin.statusOfAll()).flatMap((report) => (report.ok ? [report.status] : []))
  const leader = statuses.find(({ role }) => role === 'leader')
  if (leader === undefined) throw new Error('the cluster has no leader')
  const cpuMs = (pid: number | undefined): number => 1_000 * (cpuSecondsOf(pid) ?? Number.NaN)
  const { pid } = target.local().find(({ name }) => name === leader.name)!
  return {
    term: leader.term,
    entries: leader.lastIndex,
    clientCpuMs: cpuMs(program.pid),
    leaderCpuMs: cpuMs(pid) + cpuMs(gateways.pidOf(gateways.names[0]!)),
  }
}

async function untilConfirmed(admin: Admin, namespace: string, documents: number): Promise<void> {
  const counter = { namespace, name: 'invoice', scope: { ...scope, period: '' } }
  for (const endMs = performance.now() + SETTLE_MS; performance.now() < endMs; await delay(SETTLE_POLL_MS)) {
    const { last, reserved, inDoubt, free } = await admin.request({ op: 'sequence.get', ...counter })
    if (reserved.length > 0 || inDoubt > 0) continue
    if (Number(last) === documents && free === 0) return
    throw new Error(`after ${documents} requests, the counter is at ${last} and has ${free} free numbers`)
  }
  throw new Error(`the numbers are not confirmed after ${SETTLE_MS} ms`)
}

/** @throws Error unless the table has exactly the numbers from 1 to `expected` */
export async function checkDocuments(database: pg.ClientConfig, expected: number): Promise<void> {
  const [{ count, different, first, last }] = await query(
    database,
    `SELECT count(*)::int, count(DISTINCT number::int)::int AS different,
      min(number::int) AS first, max(number::int) AS last FROM invoice`,
  )
  if (first === 1 && [count, different, last].every((value) => value === expected)) return
  throw new Error(
    `${count} documents have ${different} numbers from ${first} to ${last}, expected 1 to ${expected}`,
  )
}

async function query(database: pg.ClientConfig, sql: string) {
  const connection = new pg.Client(database)
  await connection.connect()
  return (await connection.query(sql).finally(() => connection.end())).rows
}
