import type { Admin } from '@tranca/client'
import { allUsage, type Readings, type Usage } from './readings.ts'
import { type LeaderChange, leaderChanges } from './recent.ts'

/** Use over time, by hour, the oldest first. All lists of numbers have one for each hour. */
export interface UseHistory {
  /** The start of each hour, in epoch milliseconds. */
  readonly hours: readonly number[]
  /** The products that were asked for, or those with the highest peaks. */
  readonly lines: readonly {
    readonly product: number
    readonly name: string
    readonly peak: readonly number[]
    readonly average: readonly number[]
  }[]
  /** The units in each hour: of the requested product if there is exactly one, and otherwise of all products. */
  readonly units: readonly number[]
  readonly connections: readonly number[]
  /** The users in each hour. Absent for a single product, because the usage log counts users only over all products. */
  readonly users?: readonly number[]
  readonly refused: readonly number[]
  /** All products that can be asked for. */
  readonly products: readonly { readonly product: number; readonly name: string }[]
  /** The leader changes in these hours, the latest first. */
  readonly leaders: readonly LeaderChange[]
}

interface Hour {
  readonly products: ReadonlyMap<number, Pick<Usage, 'peak' | 'unitMs' | 'peakConnections' | 'denied'>>
  readonly units: number
  readonly connections: number
  readonly users: number
  readonly refused: number
}

const hourMs = 3_600_000
const linesMax = 3
const hoursMin = 6
export const hoursMax = 31 * 24

/** Nobody knows how many units were in use before the first record, so the hours before it are left out. */
function firstShown(hours: readonly Hour[]): number {
  const first = hours.findIndex(
    ({ units, connections, refused }) => units > 0 || connections > 0 || refused > 0,
  )
  return first < 0 ? 0 : Math.max(0, Math.min(first - 1, hours.length - hoursMin))
}

function totalsOf(hours: readonly Hour[]) {
  return {
    units: hours.map(({ units }) => units),
    connections: hours.map(({ connections }) => connections),
    users: hours.map(({ users }) => users),
    refused: hours.map(({ refused }) => refused),
  }
}

function totalsOfProduct(hours: readonly Hour[], product: number) {
  const own = hours.map(({ products }) => products.get(product))
  return {
    units: own.map((one) => one?.peak ?? 0),
    connections: own.map((one) => one?.peakConnections ?? 0),
    refused: own.map((one) => one?.denied ?? 0),
  }
}

/** Reads each past hour once: its use does not change any more. */
export class HistoryReader {
  readonly #readings: Readings
  readonly #hours = new Map<number, Hour>()

  constructor(readings: Readings) {
    this.#readings = readings
  }

  /**
   * Reads the use of the last hours.
   *
   * @param wanted the products to show; if empty, those with the highest peaks
   */
  async read(admin: Admin, hours: number, wanted: readonly number[]): Promise<UseHistory> {
    const { value } = await this.#readings.licenses.get(admin)
    // On-demand products are left out unless requested, because their large metrics would flatten the other curves.
    const known = new Map(
      value.products
        .filter(({ nature }) => nature !== 'enabling' && (nature !== 'onDemand' || wanted.length > 0))
        .map(({ product, name }) => [product, name]),
    )
    const last = Math.floor(Date.now() / hourMs) * hourMs
    const times = Array.from({ length: hours }, (_, at) => last - (hours - 1 - at) * hourMs)
    const all: Hour[] = []
    for (const atMs of times) all.push(await this.#hour(admin, atMs, last))
    for (const atMs of this.#hours.keys()) if (atMs < last - hoursMax * hourMs) this.#hours.delete(atMs)
    const begin = firstShown(all)
    times.splice(0, begin)
    all.splice(0, begin)
    const peaks = new Map<number, number>()
    for (const { products } of all) {
      for (const [product, { peak }] of products) {
        if (known.has(product) && peak > (peaks.get(product) ?? 0)) peaks.set(product, peak)
      }
    }
    const top = [...peaks]
      .sort(([a, peakA], [b, peakB]) => peakB - peakA || a - b)
      .map(([product]) => product)
    const shown = (wanted.length > 0 ? wanted.filter((product) => known.has(product)) : top).slice(
      0,
      linesMax,
    )
    return {
      hours: times,
      lines: shown.map((product) => ({
        product,
        name: known.get(product)!,
        peak: all.map(({ products }) => products.get(product)?.peak ?? 0),
        average: all.map(({ products }) => (products.get(product)?.unitMs ?? 0) / hourMs),
      })),
      ...(wanted.length === 1 ? totalsOfProduct(all, wanted[0]!) : totalsOf(all)),
      products: [...known].map(([product, name]) => ({ product, name })),
      leaders: await leaderChanges(admin, this.#readings, times[0]!),
    }
  }

  /** Returns, for each product, the start of the hour in which it had its peak since `fromMs`. */
  async peakHours(admin: Admin, fromMs: number): Promise<ReadonlyMap<number, number>> {
    const last = Math.floor(Date.now() / hourMs) * hourMs
    const best = new Map<number, { readonly peak: number; readonly atMs: number }>()
    for (let atMs = fromMs; atMs <= last; atMs += hourMs) {
      const { products } = await this.#hour(admin, atMs, last)
      for (const [product, { peak }] of products) {
        if (peak > (best.get(product)?.peak ?? 0)) best.set(product, { peak, atMs })
      }
    }
    return new Map([...best].map(([product, { atMs }]) => [product, atMs]))
  }

  async #hour(admin: Admin, atMs: number, lastMs: number): Promise<Hour> {
    const known = this.#hours.get(atMs)
    if (known !== undefined) return known
    const ask = (by: 'product' | 'hour' | 'user') => allUsage(admin, atMs, atMs + hourMs, by)
    // A tenant may not read the use by user, and needs only the hours of the peaks.
    const [products, [total], users] = await Promise.all([
      ask('product'),
      ask('hour'),
      this.#readings.isTenant ? [] : ask('user'),
    ])
    const hour: Hour = {
      products: new Map(
        products.map(({ key, peak, unitMs, peakConnections, denied }) => [
          Number(key),
          { peak, unitMs, peakConnections, denied },
        ]),
      ),
      units: total?.peak ?? 0,
      connections: total?.peakConnections ?? 0,
      users: users.length,
      refused: total?.denied ?? 0,
    }
    // An hour is cached only after another one has passed, because the ledger's clock may be behind this machine's.
    if (atMs < lastMs - hourMs) this.#hours.set(atMs, hour)
    return hour
  }
}
