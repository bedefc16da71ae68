import { readSuperblock, systemDisk } from '@tranca/storage'
import type { Sentence } from '@tranca/tool/sentences'
import type { Config } from '../config/schema.ts'
import type { Environment } from '../environment/environment.ts'
import { limits } from '../limits.ts'
import { say } from '../texts/reports.ts'
import { backupFoldersOf, findBackup } from './backup-folder.ts'

/**
 * Looks outside the data directory for signs that this member's cluster has existed. A new cluster in its place would
 * issue the same numbers again.
 *
 * @returns why this member must not found a cluster, or undefined if it may
 */
export async function foundingBan(
  config: Config,
  { clock, disk }: Pick<Environment, 'clock' | 'disk'>,
): Promise<Sentence | undefined> {
  if (config.foundedFile !== undefined) return say('emptyButFounded', { file: config.foundedFile })
  if (disk === undefined) return undefined
  // Limit the search, because the folder may be on a drive that hangs, and the member can still join a running cluster.
  const late = Promise.withResolvers<never>()
  const cancel = clock.after(limits.backupHangsMs, () => late.reject(new Error('ETIMEDOUT')))
  try {
    const file = await Promise.race([findBackup(config, disk), late.promise])
    return file === undefined ? undefined : say('emptyWithBackup', { file })
  } catch (error) {
    const [directory] = backupFoldersOf(config)
    return say('emptyBackupsUnread', { directory, reason: (error as Error).message })
  } finally {
    cancel()
  }
}

/**
 * Returns true if the member's data directory has founded a cluster, has its data, or waits to rejoin it. The member
 * may be running.
 */
export async function belongsToCluster({ data }: Config): Promise<boolean> {
  const state = (await readSuperblock(systemDisk(), data))?.state
  return state !== undefined && (state.checkpoint > 0 || state.ledger.baseIndex > 0 || state.rejoining)
}
