import { setTimeout as delay } from 'node:timers/promises'
import { cpuSecondsOf, rssBytesOf } from '@tranca/tool'
import { NAMESPACE, type OwnTarget } from '../cluster.ts'
import type { LoadPool, Measured } from '../load.ts'
import { probe } from '../probe.ts'
import { Filler, fill } from './filler.ts'
import type { StockKind } from './stock.ts'

/** A cluster with many objects of one kind that nobody uses at the moment. */
export interface GrowthRow {
  /** `locks-held/1000000` */
  readonly id: string
  readonly stock: StockKind
  /** The number of objects; 0 in the first row, with which the others are compared. */
  readonly count: number
  /** The time to make the additional objects of this row. */
  readonly madeSeconds: number
  /** The time in which the nodes were busy afterwards, with a checkpoint and with memory. */
  readonly quietSeconds: number | undefined
  /** Processor time of all nodes in one second without requests. */
  readonly idleCpu: number
  /** The leader of the first row first. */
  readonly rssBytes: readonly (number | undefined)[]
  /** Memory of the leader and of the first follower for each object; `undefined` if there are too few objects. */
  readonly leaderBytesEach: number | undefined
  readonly followerBytesEach: number | undefined
  /** The rate at which 64 other clients acquire and release locks at this time. */
  readonly probe: Measured
  /**
   * Processor time of all nodes for one acquire and release, in microseconds. It shows costs that grow with the number.
   */
  readonly probeCpuUs: number
}

export interface GrowthOptions {
  readonly target: OwnTarget
  /** The time in which the nodes work before the first row; absent: they have already worked. */
  readonly warmUpSeconds: number | undefined
  readonly stock: StockKind
  /** Rising. */
  readonly counts: readonly number[]
  readonly seconds: number
  readonly warmSeconds: number
  /** The longest wait until the new objects are in a checkpoint and the memory is cleaned up. */
  readonly settleSecondsMax: number
  readonly idleSeconds: number
  readonly pool: LoadPool
  readonly signal: AbortSignal
  readonly onEvent: (text: string) => void
  readonly onRow: (row: GrowthRow) => void
}

/** With fewer objects, other changes of the memory of a process are larger than the result. */
const REPORTED_COUNT_MIN = 10_000
/** Processor time per second of nodes without requests, for heartbeats and for keeping sessions alive. */
const QUIET_CPU = 0.15

/** Fills a cluster step by step, and measures it after each step. */
export async function measureGrowth(options: GrowthOptions): Promise<void> {
  const { target, stock, counts, warmUpSeconds, signal, onEvent, onRow } = options
  const filler = new Filler()
  try {
    // So the first row does not include the work of the compiler.
    if (warmUpSeconds !== undefined) await probe({ ...options, warmSeconds: warmUpSeconds })
    const leader = await target.cluster.leader({ signal })
    const pids = [leader, ...target.cluster.members.filter((each) => each !== leader)].map(({ pid }) => pid)
    let base: GrowthRow | undefined
    let from = 0
    for (const count of [0, ...counts]) {
      signal.throwIfAborted()
      const startedMs = performance.now()
      if (count > 0) {
        onEvent(`${stock}/${count}`)
        const { addresses, tls } = target
        await fill(filler, { stock, addresses, tls, namespace: NAMESPACE, from, to: count })
      }
      const madeSeconds = (performance.now() - startedMs) / 1_000
      const row = await look(pids, options, { count, madeSeconds, base })
      base ??= row
      from = count
      onRow(row)
    }
  } finally {
    filler.kill()
  }
}

async function look(
  pids: readonly (number | undefined)[],
  options: GrowthOptions,
  reported: { readonly count: number; readonly madeSeconds: number; readonly base: GrowthRow | undefined },
): Promise<GrowthRow> {
  const { stock, idleSeconds, signal } = options
  const { count, madeSeconds, base } = reported
  const quietSeconds = count > 0 ? await untilQuiet(pids, options) : undefined
  const idleSince = cpuOf(pids)
  await delay(idleSeconds * 1_000, undefined, { signal })
  const idleCpu = (cpuOf(pids) - idleSince) / idleSeconds
  const rssBytes = pids.map(rssBytesOf)
  const looks: number[] = []
  const probed = await probe(options, () => looks.push(cpuOf(pids)))
  return {
    id: `${stock}/${count}`,
    stock,
    count,
    madeSeconds,
    quietSeconds,
    idleCpu,
    rssBytes,
    leaderBytesEach: bytesEach(base?.rssBytes[0], rssBytes[0], count),
    followerBytesEach: bytesEach(base?.rssBytes[1], rssBytes[1], count),
    probe: probed,
    probeCpuUs: ((looks[1]! - looks[0]!) / probed.operations) * 1e6,
  }
}

/** Waits until the nodes have nothing left to do, and returns the waiting time in seconds. */
export async function untilQuiet(
  pids: readonly (number | undefined)[],
  { settleSecondsMax, signal }: Pick<GrowthOptions, 'settleSecondsMax' | 'signal'>,
): Promise<number> {
  let seconds = 0
  for (let before = cpuOf(pids); seconds < settleSecondsMax; seconds++) {
    await delay(1_000, undefined, { signal })
    const now = cpuOf(pids)
    if (!(now - before > QUIET_CPU)) break
    before = now
  }
  return seconds
}

/** Processor time of all processes; NaN if it is not known. */
function cpuOf(pids: readonly (number | undefined)[]): number {
  return pids.reduce<number>((sum, pid) => sum + (cpuSecondsOf(pid) ?? Number.NaN), 0)
}

/** Growth of a process for each of the `count` objects; `undefined` if there are too few. */
export function bytesEach(
  before: number | undefined,
  after: number | undefined,
  count: number,
): number | undefined {
  if (before === undefined || after === undefined || count < REPORTED_COUNT_MIN) return undefined
  return Math.max(0, after - before) / count
}
