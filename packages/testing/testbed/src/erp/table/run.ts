import { setMaxListeners } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { Random } from '@tranca/tool'
import { Postgres } from '../../postgres.ts'
import { Rig } from '../../rig.ts'
import type { Program } from '../drivers/driver.ts'
import { drivers, nodeProgram } from '../drivers/programs.ts'
import { type Fault, kills, Lane, slowFaults } from './lane.ts'
import { limits } from './limits.ts'
import { clientsOf, type OutageParts, outages } from './outages.ts'
import { Site, StallError } from './site.ts'
import { checkTwice, countRows, judge, SCHEMA, some, type TableVerdict, unsettledOf } from './verdict.ts'

export interface RunOptions {
  readonly directory: string
  /** At least this many kills. With 0, each client meets each fault once, and each outage happens once. */
  readonly kills: number
  /** The workers in TypeScript draw their numbers without the table. */
  readonly unsafe: boolean
  readonly seed: number
  readonly signal: AbortSignal
  readonly say: (line: string) => void
}

export interface RunResult extends TableVerdict {
  readonly lanes: readonly Pick<Lane, 'client' | 'kills' | 'freezes'>[]
}

/** Starts database, cluster and workers, causes the faults, and judges. Nothing runs afterwards. */
export async function runDrill(options: RunOptions): Promise<RunResult> {
  const { directory, unsafe } = options
  const ending = new AbortController()
  const signal = AbortSignal.any([options.signal, ending.signal])
  setMaxListeners(0, signal)
  const closers: (() => Promise<unknown>)[] = []
  try {
    const programs = {
      typescript: nodeProgram(unsafe ? 'ledger' : 'table'),
      python: await drivers.psycopg2({ folder: directory, signal }),
      java: await drivers.java({ folder: directory, signal }),
      dotnet: await drivers.dotnet({ folder: directory, signal }),
    }
    const postgres = await Postgres.open()
    closers.unshift(() => postgres.close())
    await postgres.query(SCHEMA)
    const cluster = await Rig.open(directory, signal)
    closers.unshift(() => cluster.close())
    const { urls } = await cluster.openGateways(1)
    const site = new Site({ directory, postgres, cluster, gatewayUrl: urls[0]!, signal })
    closers.unshift(() => site.killWorkers())
    return await work(site, programs, options, () => ending.abort())
  } finally {
    ending.abort()
    for (const close of closers) await close()
  }
}

async function work(
  site: Site,
  programs: Readonly<Record<string, Program>>,
  options: RunOptions,
  abort: () => void,
): Promise<RunResult> {
  const { unsafe, seed } = options
  const lanes = Object.entries(programs).map(([client, program]) => new Lane(site, client, program))
  // Emergency mode binds the sequence to the table. The cluster would then refuse the unsafe worker.
  const emergencyLanes = (unsafe ? [] : ['emergency-a', 'emergency-b']).map(
    (client) => new Lane(site, client, nodeProgram('emergency')),
  )
  const all = [...lanes, ...emergencyLanes]
  const play = async (): Promise<undefined> => {
    await site.whenPosted(clientsOf(all))
    await causeFaults({ site, lanes, emergencyLanes, random: new Random(seed) }, options)
    await calmDown(site, all)
  }
  const stalls: string[] = []
  try {
    const doubled = await Promise.race([play(), whenDoubled(site)])
    if (doubled !== undefined) return { ...doubled, lanes: all }
  } catch (error) {
    if (!(error instanceof StallError)) throw error
    stalls.push(error.message)
  } finally {
    abort()
    await site.killWorkers()
  }
  const verdict = await judge(site)
  const checks = [
    ...verdict.checks,
    { promise: 'work never stalls', broken: stalls },
    { promise: 'no process fails by itself', broken: [...site.crashes, ...site.cluster.deaths] },
  ]
  return { ...verdict, checks, lanes: all }
}

/** A value that is there twice ends the drill at once, while the logs are short. */
async function whenDoubled(site: Site): Promise<TableVerdict> {
  for (;;) {
    await delay(limits.watchMs, undefined, { signal: site.signal })
    // PostgreSQL may be restarting. The verdict asks the same at the end.
    const seen = await Promise.all([countRows(site), checkTwice(site)]).catch(() => undefined)
    if (seen?.[1].some(({ broken }) => broken.length > 0)) return { ...seen[0], checks: seen[1] }
  }
}

/** The lanes lose their workers while one outage follows the other. */
async function causeFaults(parts: OutageParts, { kills: wanted, unsafe, say }: RunOptions): Promise<void> {
  const { site, lanes, emergencyLanes } = parts
  const all = [...lanes, ...emergencyLanes]
  const killed = (): number => all.reduce((sum, lane) => sum + lane.kills, 0)
  const torment = async (lane: Lane, random: Random): Promise<void> => {
    // The slow faults come first, because they last while the others happen.
    let faults: readonly Fault[] = [...slowFaults, ...kills]
    do {
      for (const fault of faults) await lane.inflict(fault, random.below(limits.transactionsMax + 1))
      faults = [...kills, random.pick(slowFaults)]
    } while (killed() < wanted)
  }
  const disrupt = async (): Promise<void> => {
    const possible = outages.filter(({ isEmergency }) => !(unsafe && isEmergency))
    for (let round = 0; round === 0 || killed() < wanted; round += 1) {
      for (const outage of possible) {
        if (round > 0) await delay(limits.calmMs, undefined, { signal: site.signal })
        if (round > 0 && killed() >= wanted) return
        site.writeEmergencyKey()
        await outage.run(parts, round)
        await site.cluster.whenReady()
        await site.whenPosted(clientsOf(all))
        say(`  ${outage.name}: all clients go on (${killed()} kills)`)
      }
    }
  }
  await Promise.all([...lanes.map((lane) => torment(lane, parts.random.fork())), disrupt()])
}

/** The living workers settle what the dead ones left. Then they end. */
async function calmDown(site: Site, lanes: readonly Lane[]): Promise<void> {
  await Promise.all(lanes.map((lane) => lane.whenReleased()))
  await site.until(async () => {
    const left = await unsettledOf(site, new Set([...site.workers].map(({ name }) => name)))
    return left.length === 0 ? undefined : some(left)
  })
  await site.whenPosted(clientsOf(lanes))
  await Promise.all(lanes.map((lane) => lane.stop()))
}
