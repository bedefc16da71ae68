// What a day is, and the steps that many days have.
import { setTimeout as delay } from 'node:timers/promises'
import { collect } from '@tranca/client/internal'
import type { Random } from '@tranca/tool'
import { until } from '@tranca/tool/until'
import type { Rig } from '../../rig.ts'
import type { Driver } from '../drivers/driver.ts'
import type { DriverAnswer } from '../drivers/protocol.ts'
import type { Calendar } from '../going-back/calendar.ts'
import type { Context, Databases, Engine, Store } from '../going-back/databases.ts'
import { type Erp, SEQUENCE, type Server, type Variation } from '../going-back/erp.ts'
import { whenPosting } from '../going-back/judge.ts'
import type { OldPrograms } from './old-programs.ts'

/** The longest thing that mends itself is a lost session, which takes 15 s. */
export const PATIENCE_MS = 45_000
/** Each client looks for background work every two seconds. */
const ROUND_MS = 2_000

/** The errors of a database that is away, is read-only, or lacks the table. */
export const INTERRUPTED = ['driver', 'conflict', 'database', 'noTable', 'transactionLost']

/** Its `signal` and its `defer` belong to the day. */
export interface Scene<S extends Store = Databases> extends Context {
  readonly rig: Rig
  readonly calendar: Calendar
  readonly oldPrograms: OldPrograms
  readonly random: Random
  readonly databases: S
  /** Those of `databases`. */
  readonly erps: readonly Erp<S>[]
}

export interface Day {
  readonly about: string
  /** It is played on each of these, side by side. Absent: once, because no database takes part. */
  readonly engines?: readonly Engine[]
  /** The errors with which an invoice may fail. Absent: none. */
  readonly errors?: readonly string[]
  /** The commit of the release whose client takes part. */
  readonly release?: string
  /** A day with SQLite among its engines must take a `Scene<Store>`. @throws Harm, NotInTimeError */
  play(scene: Scene<Store>): Promise<unknown>
}

/** The product has broken a promise. */
export class Harm extends Error {}

export function expectAnswer(
  { name }: Erp<Store>,
  what: string,
  { error, message = '' }: DriverAnswer,
  expected?: string,
): void {
  if (error !== expected)
    throw new Harm(
      `${name}: ${what}: expected ${expected ?? 'success'}, got ${error ?? 'success'} ${message}`.trim(),
    )
}

export function each<S extends Store, T>(
  { erps }: Scene<S>,
  work: (erp: Erp<S>) => Promise<T>,
): Promise<T[]> {
  return Promise.all(erps.map(work))
}

export function when<T>(
  { signal }: Pick<Context, 'signal'>,
  what: string,
  look: Parameters<typeof until<T>>[1],
  pollMs = 100,
): Promise<T> {
  return until(what, look, { signal, timeoutMs: PATIENCE_MS, pollMs })
}

/** Lets a state last until each client has met it in the background. A client that does no harm gives no sign of that. */
export function linger({ signal }: Scene<Store>): Promise<void> {
  return delay(1.5 * ROUND_MS, undefined, { signal })
}

/** The process of a server, when it has posted an invoice. */
export function driverOf(scene: Scene<Store>, erp: Erp<Store>, server = erp.servers[0]!): Promise<Driver> {
  return when(scene, `${erp.name}: a new program posts`, () => server.driver)
}

export async function startServer(
  scene: Scene<Store>,
  erp: Erp<Store>,
  variation?: Variation,
): Promise<Server> {
  const server = erp.start(variation)
  await driverOf(scene, erp, server)
  return server
}

/** A process without users. */
export async function startWorker(erp: Erp<Store>, variation?: Variation): Promise<Driver> {
  const worker = erp.spawn({ ...variation, env: { ERP_WORKER: 'worker', ...variation?.env } })
  expectAnswer(erp, 'a worker starts', await worker.started)
  return worker
}

/** A new program starts beside the running ones, and then those end. */
export async function rollOver(scene: Scene<Store>, erp: Erp<Store>): Promise<void> {
  const old = erp.servers
  await startServer(scene, erp)
  await Promise.all([linger(scene), whenPosting([erp], scene.signal)])
  await Promise.all(old.map((server) => server.stop()))
}

/** Does planned work while the programs run, but no user has a number open. */
export function afterHours<T>(scene: Scene<Store>, work: () => Promise<T>): Promise<T> {
  const isSettled = async ({ name: namespace }: Erp<Store>) => {
    const { rows } = await collect(
      scene.rig.admin,
      { op: 'sequence.list', namespace, prefix: SEQUENCE },
      'sequences',
    )
    return rows.every(({ reserved, inDoubt }) => reserved + inDoubt === 0)
  }
  for (const erp of scene.erps) erp.isPaused = true
  return each(scene, (erp) =>
    when(scene, `${erp.name}: all numbers are settled`, () => erp.isIdle && isSettled(erp)),
  )
    .then(work)
    .finally(() => {
      for (const erp of scene.erps) erp.isPaused = false
    })
}

/** The programs cannot reach their database during the work. Afterwards they reach the primary. */
export async function disconnected<T>({ erps }: Scene<Store>, work: () => Promise<T>): Promise<T> {
  for (const erp of erps) erp.port.lead(undefined)
  const result = await work()
  for (const erp of erps) erp.reconnect()
  return result
}

/** The programs end before the work, and start after it. */
export async function stopped(scene: Scene<Store>, work: () => Promise<unknown>): Promise<void> {
  await each(scene, (erp) => erp.stop())
  await disconnected(scene, work)
  for (const erp of scene.erps) erp.start()
}
