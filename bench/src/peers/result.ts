import type { Quantiles } from '@tranca/drill/internal'
import type { RivalName } from '@tranca/testbed/peers/peer'
import type { PeerRow } from './rows.ts'

/** The results of one side in one round. */
export interface SideRound {
  readonly perSecond: number
  readonly latency: Quantiles
  /** Processor time of all its servers; `undefined` if it is not known. */
  readonly serverCpuSeconds: number | undefined
  readonly loadCpuSeconds: number
  /** Only for Tranca's documents: processor time of the database. */
  readonly databaseCpuSeconds?: number | undefined
}

/**
 * One work that was measured in turns. Each ratio is Tranca's value to that of the other system, as the median of the
 * rounds.
 */
export interface PeerRowResult extends PeerRow {
  /** The meaning of one operation in the other system. */
  readonly operation: string
  readonly ours: readonly SideRound[]
  readonly theirs: readonly SideRound[]
  /** Only with `ownsTransaction`: the rounds of the same documents with `numbers.transaction`. */
  readonly baseline?: readonly SideRound[]
  /** Above 1: Tranca does more. */
  readonly byThroughput: number
  /** Below 1: Tranca is faster. */
  readonly byP50: number
  readonly byP99: number
}

export interface PeerResult {
  readonly name: RivalName
  readonly version: string
  readonly settings: string
  readonly rows: readonly PeerRowResult[]
}
