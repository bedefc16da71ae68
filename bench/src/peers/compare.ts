import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { median } from '@tranca/testbed/median'
import { installPeer } from '@tranca/testbed/peers/install'
import { LoadProgram } from '@tranca/testbed/peers/load-program'
import {
  LOAD_TLS,
  type Peer,
  type PeerName,
  type PeerServers,
  type RivalName,
} from '@tranca/testbed/peers/peer'
import { makePeerTls, type TlsFiles, tlsToEnv } from '@tranca/testbed/tls'
import { cpuSecondsOf } from '@tranca/tool'
import { NAMESPACE, type Target } from '../measure/cluster.ts'
import { Load, LoadPool } from '../measure/load.ts'
import { warmUp } from '../measure/warm-up.ts'
import { peers } from './peers.ts'
import { documentWorkMs } from './postgres/documents.ts'
import { languages, type Program } from './postgres/languages.ts'
import type { PeerResult, PeerRowResult, SideRound } from './result.ts'
import type { PeerRow } from './rows.ts'

const ROUNDS = 3

export interface CompareOptions {
  /** Tranca. */
  readonly target: Target
  readonly names: readonly PeerName[]
  readonly rows: readonly PeerRow[]
  readonly seconds: number
  readonly warmSeconds: number
  readonly loadProcesses: number
  /** The directory for the data and the built programs of the other systems. */
  readonly home: string
  readonly signal: AbortSignal
  readonly onEvent: (text: string) => void
  /** Called if a row of one system fails. The others continue. */
  readonly onFailure: (id: string, title: string, reason: string) => void
}

/**
 * Measures the same works with Tranca and the other systems, in turns. So if the machine is busy for some time, this
 * affects all of them. All servers run the whole time on the same machine.
 */
export async function comparePeers(options: CompareOptions): Promise<PeerResult[]> {
  const { home, names, signal, onEvent, onFailure } = options
  mkdirSync(home, { recursive: true })
  const directory = mkdtempSync(join(home, 'peers-'))
  const rivals: Rival[] = []
  const pool = new LoadPool(options.loadProcesses)
  try {
    const tls = options.target.tls && (await makePeerTls(directory))
    for (const name of names) {
      try {
        const rival = await openRival(peers[name], { home, directory, tls, signal, onEvent })
        rivals.push(rival, ...limitOf(rival))
      } catch (error) {
        signal.throwIfAborted()
        onFailure(`peer/${name}`, name, reasonOf(error))
      }
    }
    for (const row of options.rows) {
      if (!rivals.some(({ peer }) => peer.works[row.work] !== undefined)) continue
      await compareRow(options, { rivals, pool, directory }, row)
    }
    return rivals
      .filter(({ peer, results }) => peer.name in peers || results.length > 0)
      .map(({ peer, servers, results }) => ({
        name: peer.name,
        version: servers.version,
        settings: `${servers.settings}, ${tls ? 'TLS' : 'no TLS'}`,
        rows: results,
      }))
  } finally {
    pool.kill()
    await Promise.all(rivals.map(({ servers }) => servers.close()))
    rmSync(directory, { recursive: true, force: true })
  }
}

interface Rival {
  readonly peer: { readonly name: RivalName } & Pick<Peer, 'works' | 'limit'>
  readonly command: readonly string[]
  readonly servers: PeerServers
  readonly results: PeerRowResult[]
}

async function openRival(
  peer: Peer,
  options: Pick<CompareOptions, 'home' | 'signal' | 'onEvent'> & {
    readonly directory: string
    readonly tls: TlsFiles | undefined
  },
): Promise<Rival> {
  const { home, directory, tls, signal, onEvent } = options
  onEvent(`${peer.name}: installing what is missing, building its load program, starting it`)
  await installPeer(peer, signal)
  const built = join(home, 'peers')
  mkdirSync(built, { recursive: true })
  const command = await peer.build(built, signal)
  const place = join(directory, peer.name)
  mkdirSync(place)
  return { peer, command, servers: await peer.start(place, signal, tls), results: [] }
}

function limitOf({ peer: { limit }, command, servers }: Rival): Rival[] {
  if (limit === undefined) return []
  const shared = { ...servers, env: { ...servers.env, ...limit.env }, close: async () => undefined }
  return [{ peer: limit, command, servers: shared, results: [] }]
}

/** One side of a row: Tranca or a peer, with its clients open. */
interface Side {
  readonly rival: Rival | undefined
  readonly rounds: SideRound[]
  readonly run: (warmMs: number, recordMs: number) => Promise<SideRound>
  readonly close: () => Promise<void> | void
}

async function compareRow(
  options: CompareOptions,
  {
    rivals,
    pool,
    directory,
  }: {
    readonly rivals: readonly Rival[]
    readonly pool: LoadPool
    readonly directory: string
  },
  row: PeerRow,
): Promise<void> {
  const { signal, onEvent, onFailure } = options
  const sides: Side[] = []
  const abort = aborted(signal)
  abort.catch(() => undefined)
  let turn: RivalName | 'tranca' = 'tranca'
  const measure = async (): Promise<void> => {
    const database = rivals.find(({ servers }) => servers.database)?.servers
    const program = row.language && (await languages[row.language](directory, signal))
    const openTranca = (one: PeerRow): Promise<Side> =>
      program ? openOursIn(program, options, database!, one) : openOurs(options, { pool, database }, one)
    sides.push(await openTranca(row))
    const baseline = row.ownsTransaction ? await openTranca({ ...row, ownsTransaction: false }) : undefined
    if (baseline) sides.push(baseline)
    for (const rival of rivals) {
      const isLeftOut = (program || row.shape) && rival.peer.name !== 'nextval'
      if (rival.peer.works[row.work] === undefined || isLeftOut) continue
      turn = rival.peer.name
      sides.push(
        await (row.shape
          ? openNextval(rival, options, { pool, database }, row)
          : openTheirs(rival, program ?? rival, row, signal)),
      )
    }
    const { seconds, warmSeconds } = options
    for (let round = 0; round <= ROUNDS; round++) {
      for (const side of sides) {
        turn = side.rival?.peer.name ?? 'tranca'
        signal.throwIfAborted()
        if (round === 0) await warmUp(seconds, (ms) => side.run(0, ms))
        else side.rounds.push(await side.run(warmSeconds * 1_000, seconds * 1_000))
      }
    }
    for (const { rival, rounds } of sides) {
      if (rival === undefined) continue
      const result = rowResult(row, rival.peer.works[row.work]!, sides[0]!.rounds, rounds)
      rival.results.push({ ...result, ...(baseline && { baseline: baseline.rounds }) })
      const { byThroughput, byP99 } = result
      onEvent(
        `  ${row.id} to ${rival.peer.name}: ${byThroughput.toFixed(2)} a second, p99 ${byP99.toFixed(2)}`,
      )
    }
  }
  onEvent(row.id)
  try {
    await Promise.race([measure(), abort])
    for (const side of sides.slice(0, row.shape ? undefined : 1)) await side.close()
  } catch (error) {
    // Its clients must not continue during the next row.
    pool.kill()
    signal.throwIfAborted()
    onFailure(`${turn}/${row.id}`, row.title, reasonOf(error))
  } finally {
    if (!row.shape) for (const side of sides.slice(row.language ? 0 : 1)) await side.close()
  }
}

async function openOurs(
  { target }: CompareOptions,
  { pool, database }: { readonly pool: LoadPool; readonly database: PeerServers | undefined },
  row: PeerRow,
  usesNextval = false,
): Promise<Side> {
  const { clients, shape = 'connections', ownsTransaction = false } = row
  const work = row.work === 'advisory' ? 'lock' : row.work
  const load = await Load.open(
    { work, clients, shape, usesNextval, ownsTransaction },
    {
      addresses: target.addresses,
      tls: target.tls,
      namespace: NAMESPACE,
      database: database?.database,
      pool,
    },
  )
  const pids = target.local().flatMap(({ pid }) => pid ?? [])
  return {
    rival: undefined,
    rounds: [],
    run: async (warmMs, recordMs) => {
      const databasePids = (work in documentWorkMs && (await database?.pids())) || []
      const looks: (number | undefined)[][] = []
      const look = (): void => void looks.push([pids, databasePids].map(cpuOf))
      const { perSecond, latency, load: used } = await load.run({ warmMs, recordMs, look })
      const [serverCpuSeconds, databaseCpuSeconds] = [0, 1].map((at) =>
        difference(looks[0]?.[at], looks[1]?.[at]),
      )
      return { perSecond, latency, serverCpuSeconds, databaseCpuSeconds, loadCpuSeconds: used.cpuSeconds }
    },
    close: () => load.close(),
  }
}

/** The processes and pools of Tranca's side, with numbers from the database. Their sessions are idle. */
async function openNextval(
  rival: Rival,
  options: CompareOptions,
  places: Parameters<typeof openOurs>[1],
  row: PeerRow,
): Promise<Side> {
  const side = await openOurs(options, places, row, true)
  const run: Side['run'] = async (warmMs, recordMs) => {
    const { databaseCpuSeconds, ...round } = await side.run(warmMs, recordMs)
    return { ...round, serverCpuSeconds: databaseCpuSeconds }
  }
  return { ...side, rival, run }
}

/** Tranca's side with the client of another language. */
async function openOursIn(
  { command, env }: Program,
  { target }: CompareOptions,
  database: PeerServers,
  { work, clients, ownsTransaction }: PeerRow,
): Promise<Side> {
  const program = await LoadProgram.open(
    command,
    { addresses: target.addresses.join(), work, clients },
    {
      ...database.env,
      ...env,
      ...tlsToEnv(LOAD_TLS, target.tls),
      LOAD_NAMESPACE: NAMESPACE,
      ...(ownsTransaction && { LOAD_TRANSACTION: 'own' }),
    },
  )
  const pids = target.local().flatMap(({ pid }) => pid ?? [])
  return {
    rival: undefined,
    rounds: [],
    run: async (warmMs, recordMs) => {
      const databasePids = await database.pids()
      const [round, databaseCpuSeconds] = await Promise.all([
        runRound(program, pids, warmMs, recordMs),
        cpuDuring(databasePids, warmMs, recordMs),
      ])
      return { ...round, databaseCpuSeconds }
    },
    close: () => program.close(),
  }
}

async function openTheirs(
  rival: Rival,
  { command, env }: Program,
  { work, clients }: PeerRow,
  signal: AbortSignal,
): Promise<Side> {
  const { servers } = rival
  const addresses = await servers.fastAddresses(signal)
  const program = await LoadProgram.open(command, { addresses, work, clients }, { ...servers.env, ...env })
  return {
    rival,
    rounds: [],
    run: async (warmMs, recordMs) => runRound(program, await servers.pids(), warmMs, recordMs),
    close: () => program.close(),
  }
}

async function runRound(
  program: LoadProgram,
  pids: readonly number[],
  warmMs: number,
  recordMs: number,
): Promise<SideRound> {
  const [report, serverCpuSeconds] = await Promise.all([
    program.run({ warmMs, recordMs }),
    cpuDuring(pids, warmMs, recordMs),
  ])
  const { perSecond, latency, cpuSeconds } = report
  return { perSecond, latency, serverCpuSeconds, loadCpuSeconds: cpuSeconds }
}

async function cpuDuring(
  pids: readonly number[],
  warmMs: number,
  recordMs: number,
): Promise<number | undefined> {
  await delay(warmMs)
  const before = cpuOf(pids)
  await delay(recordMs)
  return difference(before, cpuOf(pids))
}

/** The result of all rounds of both sides. */
export function rowResult(
  row: PeerRow,
  operation: string,
  ours: readonly SideRound[],
  theirs: readonly SideRound[],
): PeerRowResult {
  const ratio = (value: (round: SideRound) => number): number =>
    median(ours.map((round, number) => value(round) / value(theirs[number]!)))
  return {
    ...row,
    operation,
    ours,
    theirs,
    byThroughput: ratio((round) => round.perSecond),
    byP50: ratio((round) => round.latency.p50Ms),
    byP99: ratio((round) => round.latency.p99Ms),
  }
}

function cpuOf(pids: readonly number[]): number | undefined {
  const each = pids.map(cpuSecondsOf)
  if (each.length === 0 || each.includes(undefined)) return undefined
  return each.reduce<number>((sum, seconds) => sum + seconds!, 0)
}

function difference(before: number | undefined, after: number | undefined): number | undefined {
  return before === undefined || after === undefined ? undefined : after - before
}

function aborted(signal: AbortSignal): Promise<never> {
  return new Promise((_, reject) => {
    signal.addEventListener('abort', () => reject(signal.reason), { once: true })
  })
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
