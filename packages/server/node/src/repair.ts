import { laterRevocations } from '@tranca/ledger/internal'
import { resetForRejoin } from '@tranca/storage'
import type { Config } from './config/schema.ts'
import { readSource } from './recovery/source.ts'

/**
 * Moves a member's data directory aside, without deleting it, and creates an empty one. The member then rejoins the
 * cluster, and has no vote until it has caught up. The member must be stopped.
 *
 * @returns the new path of the old directory (absent if there was none), and the number of starts that it recorded
 */
export async function repairNode(config: Config): Promise<{ setAside?: string; starts: number }> {
  return resetForRejoin({ directory: config.data, clusterId: config.cluster, nodeId: String(config.id) })
}

/**
 * Returns the names of the clients that a data directory records as revoked, or an empty list if the directory is
 * damaged. Used for a warning when the directory is set aside, because a cluster that was restored from a backup may
 * lack these revocations.
 */
export async function revokedIn(directory: string): Promise<string[]> {
  const source = await readSource(directory).catch(() => undefined)
  return source === undefined ? [] : [...laterRevocations([], [source.rows]).keys()]
}
