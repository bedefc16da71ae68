import { setTimeout as delay } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import * as today from '@tranca/client'
import { binOf, buildRelease, clientOf } from '@tranca/testbed/earlier-build'
import { median } from '@tranca/testbed/median'
import { Postgres } from '@tranca/testbed/postgres'
import { readTls } from '@tranca/testbed/tls'
import pg from 'pg'
import { NAMESPACE, type Protection, startTarget } from '../measure/cluster.ts'

/** The last release in which only a loop could draw many numbers. */
const BASELINE = '542c79a9'
const SETTLE_MS = 300_000
const spec = { kind: 'gapless', digits: 'decimal', width: 9, start: '000000001' } as const

interface Options extends Protection {
  readonly quick: boolean
  readonly home: string
  readonly signal: AbortSignal
  readonly onEvent: (text: string) => void
}

/** Medians, in seconds, each until the cluster has settled every number. */
interface BillingRow {
  readonly title: string
  /** From BEGIN, with the draws and the COMMIT. */
  readonly commit: number
  /** From the error of the work. */
  readonly rollback: number
}

interface BillingResult {
  readonly count: number
  readonly rows: readonly BillingRow[]
  /** How often today's cluster has elected a leader meanwhile. */
  readonly elections: number
}

type Side = Awaited<ReturnType<typeof openSide>>

/** Many numbers in one transaction on PostgreSQL: the loop of an earlier release, today's loop, and one call, in turns. */
export async function runBilling(options: Options): Promise<BillingResult> {
  const [count, rounds] = options.quick ? [1_000, 1] : [10_000, 3]
  const release = await buildRelease(BASELINE)
  await using stack = new AsyncDisposableStack()
  const server = await Postgres.open({ settings: { fsync: 'on' } })
  stack.defer(() => server.close())
  const client = (await import(pathToFileURL(clientOf(release)).href)) as typeof today
  const before = await openSide({ name: 'earlier', client, bin: binOf(release) }, server, options, stack)
  const now = await openSide({ name: 'today', client: today, bin: undefined }, server, options, stack)
  const ways = [
    { title: `loop of ${BASELINE}`, side: before, isLoop: true },
    { title: 'loop', side: now, isLoop: true },
    { title: 'one call', side: now, isLoop: false },
  ].map((way) => ({ ...way, commits: [] as number[], rollbacks: [] as number[] }))
  const term = await now.term()
  // The first round is shorter and does not count: the compiler works in it.
  for (let round = 0; round <= rounds; round++) {
    for (const { title, side, isLoop, commits, rollbacks } of ways) {
      options.signal.throwIfAborted()
      const run = { count: round === 0 && isLoop ? count / 10 : count, isLoop }
      const [commit, rollback] = [await bill(side, run, true), await bill(side, run, false)]
      if (round === 0) continue
      options.onEvent(`${title}: ${commit.toFixed(2)} s, rollback ${rollback.toFixed(2)} s`)
      commits.push(commit)
      rollbacks.push(rollback)
    }
  }
  const rows = ways.map(({ title, commits, rollbacks }) => ({
    title,
    commit: median(commits),
    rollback: median(rollbacks),
  }))
  return { count, rows, elections: (await now.term()) - term }
}

export function billingLines({ count, rows, elections }: BillingResult): string[] {
  const cell = (row: BillingRow, end: 'commit' | 'rollback'): string =>
    `${row[end].toFixed(2)} s (${(rows[0]![end] / row[end]).toFixed(1)}x)`.padStart(20)
  return [
    `${`${count} numbers`.padEnd(20)}${'draw and commit'.padStart(20)}${'rollback'.padStart(20)}`,
    ...rows.map((row) => `${row.title.padEnd(20)}${cell(row, 'commit')}${cell(row, 'rollback')}`),
    `Elections meanwhile: ${elections}`,
  ]
}

/** A cluster, a database and a client of one version. */
async function openSide(
  {
    name,
    client,
    bin,
  }: { readonly name: string; readonly client: typeof today; readonly bin: string | undefined },
  server: Postgres,
  { home, signal, tls, hardlocks }: Options,
  stack: AsyncDisposableStack,
) {
  const target = await startTarget({ home, signal, tls, hardlocks, bin, isLicensed: false })
  stack.defer(target.close)
  await server.query(`CREATE DATABASE ${name}`)
  const pool = new pg.Pool({ ...server.address, database: name })
  stack.defer(() => pool.end())
  const network = target.tls && { tls: readTls(target.tls)! }
  const session = await client.connect({ addresses: target.addresses, namespace: NAMESPACE, ...network })
  stack.defer(() => session.close())
  const admin = client.openAdmin(target.addresses, network)
  stack.defer(() => admin.close())
  let runs = 0
  return {
    numbers: await session.numbers(pool),
    newCounter: () => session.owner('billing').sequence('invoice', { company: String(++runs), spec }),
    term: async () => (await admin.request({ op: 'status' })).status.term,
  }
}

async function bill(
  { numbers, newCounter }: Side,
  { count, isLoop }: { readonly count: number; readonly isLoop: boolean },
  commits: boolean,
): Promise<number> {
  const sequence = newCounter()
  const failure = new Error('the run is given up')
  let sinceMs = performance.now()
  await numbers
    .transaction(async (_connection, draw) => {
      if (isLoop) for (let drawn = 0; drawn < count; drawn++) await draw(sequence)
      else await draw.many(sequence, count)
      if (commits) return
      sinceMs = performance.now()
      throw failure
    })
    .catch((error: unknown) => error === failure || Promise.reject(error))
  for (; performance.now() - sinceMs < SETTLE_MS; await delay(20)) {
    const { last, reserved, inDoubt, free } = await sequence.get()
    if (reserved.length > 0 || inDoubt > 0) continue
    if (Number(last) === count && free === (commits ? 0 : count)) return (performance.now() - sinceMs) / 1_000
    throw new Error(`after ${count} numbers, the counter is at ${last} and has ${free} free ones`)
  }
  throw new Error(`the numbers are not settled after ${SETTLE_MS} ms`)
}
