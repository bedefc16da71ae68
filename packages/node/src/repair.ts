import { laterRevocations } from '@tranca/ledger/internal'
import { resetForRejoin } from '@tranca/storage'
import type { Config } from './config/schema.ts'
import { readSource } from './recovery/source.ts'

/**
 * Sets a node's directory aside (it is kept) and makes an empty one, with which the node rejoins
 * without a vote until it has caught up. The node must be stopped.
 *
 * @returns where the old directory lies now (absent: there was none), and how many starts it knew of
 */
export async function repairNode(config: Config): Promise<{ setAside?: string; starts: number }> {
  return resetForRejoin({ directory: config.data, clusterId: config.cluster, nodeId: String(config.id) })
}

/** The clients that a directory knows as revoked: a restore on another machine may not. Empty if it is damaged. */
export async function revokedIn(directory: string): Promise<string[]> {
  const source = await readSource(directory).catch(() => undefined)
  return source === undefined ? [] : [...laterRevocations([], [source.rows]).keys()]
}
