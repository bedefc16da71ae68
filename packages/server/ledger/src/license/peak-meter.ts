import type { PoolRow } from './row-shapes.ts'
import type { UsageRow } from './usage-row.ts'

/**
 * The stored peaks of license use. `hour` is the last hour in which the use was measured, as the number of hours since
 * 1970.
 */
export type PeakValue = PoolRow['peaks']

/**
 * Tracks the highest numbers of license units and connections, for one pool or for all pools together. It has the
 * all-time peaks, and the usage row with the peaks of the current hour.
 */
export class PeakMeter {
  readonly key: string
  readonly product: number
  units = 0
  unitsMs = 0
  connections = 0
  connectionsMs = 0
  hour = -1
  /**
   * The number of license units in use at the latest measurement. For an on-demand product, it is the value of the
   * product's metric, such as the number of employees.
   */
  nowUnits = 0
  nowConnections = 0
  row: UsageRow | undefined = undefined

  constructor(key: string, product: number) {
    this.key = key
    this.product = product
  }

  value(): PeakValue {
    const { units, unitsMs, connections, connectionsMs, hour } = this
    return { units, unitsMs, connections, connectionsMs, hour }
  }

  restore(value: PeakValue): void {
    this.units = value.units
    this.unitsMs = value.unitsMs
    this.connections = value.connections
    this.connectionsMs = value.connectionsMs
    this.hour = value.hour
  }
}
