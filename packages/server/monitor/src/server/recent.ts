import type { Admin } from '@tranca/client'
import { type Load, loadOf } from './load.ts'
import type { Now } from './now.ts'
import type { Readings } from './readings.ts'

/** The license use of the last minutes, the oldest sample first, for the live chart. */
export interface RecentUse {
  readonly times: readonly number[]
  /** The units in use at each sample, or null where the cluster had no leader. */
  readonly units: readonly (number | null)[]
  readonly connections: readonly (number | null)[]
  readonly leaders: readonly LeaderChange[]
  readonly load: Load
}

/** The moment at which a member began to lead. */
export interface LeaderChange {
  readonly atMs: number
  readonly name: string
  /** How long nobody led, as far as the new leader knows. */
  readonly silentMs: number | undefined
}

type Sample = readonly [atMs: number, units: number | null, connections: number | null]

export const recentMs = 10 * 60_000
const everyMs = 1_500
/**
 * The longest allowed pause between the monitor's samples of license use, which it takes only while a page is open.
 * After a longer pause, the chart shows the samples of the cluster's members instead.
 */
const holeMs = 60_000

/**
 * Keeps the recent samples of license use for the chart on the first page. The monitor takes samples only while a page
 * is open, so the members' coarser samples fill the time before that.
 */
export class Recent {
  #samples: Sample[] = []

  note({ atMs, leader, isSlow, figures }: Now): void {
    const last = this.#samples.at(-1)?.[0] ?? 0
    if (figures === undefined || Math.abs(atMs - last) < everyMs) return
    // The samples also start over if the clock was set back. Otherwise none would be added until it had caught up.
    if (atMs < last || atMs - last > holeMs) this.#samples = []
    const isKnown = leader !== undefined && !isSlow
    this.#samples.push([atMs, isKnown ? figures.used : null, isKnown ? figures.connections : null])
    this.#samples = this.#samples.filter(([at]) => at > atMs - recentMs)
  }

  async read(admin: Admin, readings: Readings, nowMs = Date.now()): Promise<RecentUse> {
    const load = loadOf((await readings.machines.get(admin)).value, nowMs - recentMs, nowMs)
    const own = nowMs - (this.#samples.at(-1)?.[0] ?? 0) > holeMs ? [] : this.#samples
    const earlier = load.times
      .map((atMs, at): Sample => [atMs, load.units[at] ?? null, load.connections[at] ?? null])
      .filter(([atMs]) => atMs < (own[0]?.[0] ?? nowMs))
    const samples = [...earlier, ...own]
    const fromMs = samples[0]?.[0] ?? nowMs
    return {
      times: samples.map(([atMs]) => atMs),
      units: samples.map(([, units]) => units),
      connections: samples.map(([, , connections]) => connections),
      leaders: await leaderChanges(admin, readings, fromMs),
      load,
    }
  }
}

/** Returns the changes of the leader, the latest first. */
export async function leaderChanges(
  admin: Admin,
  readings: Readings,
  fromMs: number,
): Promise<readonly LeaderChange[]> {
  const { value } = await readings.history.get(admin)
  return value
    .filter(({ kind, atMs }) => kind === 'leader.changed' && atMs >= fromMs)
    .map(({ atMs, name, value: silent }) => ({
      atMs,
      name,
      silentMs: /^\d+$/.test(silent) ? Number(silent) : undefined,
    }))
}
