import { levelStores } from './level-stores.ts'
import type { OpenNodeStorageOptions } from './open-node-storage.ts'
import { openNodeStorage } from './open-node-storage.ts'
import { permissionRefusal, withRunAsRootAdvice } from './permission.ts'
import {
  discard,
  finishReplacement,
  planReplacement,
  refuseIfLocked,
  replaceDirectory,
} from './replace-directory.ts'
import { mustBelongTo, readSuperblock } from './superblock.ts'
import { systemDisk } from './system-disk.ts'
import type { Change, CheckpointMeta } from './types.ts'

export interface RestoreOptions extends Omit<OpenNodeStorageOptions, 'onRow' | 'initial'> {
  /** The ledger rows with which the restored directory begins. The log begins after `meta.index`. */
  readonly rows: readonly Change[]
  readonly meta: CheckpointMeta
}

/**
 * Moves a node's existing data directory aside and replaces it with a new one that begins with the given state. Nothing
 * is deleted. A crash at any moment leaves either the old directory or the new one. Throws WRONG_CLUSTER for the
 * directory of another cluster, LOCKED while a process uses the directory, and DISK_FULL.
 */
export async function restoreDirectory(options: RestoreOptions): Promise<{ setAside?: string }> {
  try {
    return await restore(options)
  } catch (error) {
    throw withRunAsRootAdvice(error, options.directory)
  }
}

async function restore(options: RestoreOptions): Promise<{ setAside?: string }> {
  const { directory, rows, meta, ...rest } = options
  const disk = options.disk ?? systemDisk('.')
  const stores = options.stores ?? levelStores('.')
  await finishReplacement(disk, directory)
  // Read the old superblock (the metadata file) to check that the directory belongs to this cluster. The check is
  // skipped if the file is damaged. The node id is not checked, because every member of the cluster starts anew after a
  // restore.
  const old = await readSuperblock(disk, directory).catch((error: unknown) => {
    if (permissionRefusal(error, directory) !== undefined) throw error
    return undefined
  })
  if (old !== undefined) mustBelongTo({ ...old.state, clusterId: options.clusterId }, old.state, directory)
  await refuseIfLocked(disk, stores, directory)
  const replacement = await planReplacement(disk, stores, directory, 'before-restore')
  const { fresh, unfinished } = replacement
  try {
    const storage = await openNodeStorage({ ...rest, directory: unfinished, disk, stores })
    try {
      await storage.found(rows, meta, { term: meta.term, vote: 0, commit: meta.index })
    } finally {
      await storage.close()
    }
    await disk.rename(unfinished, fresh)
  } catch (error) {
    await discard(disk, stores, replacement).catch(() => {})
    throw error
  }
  const setAside = await replaceDirectory(disk, stores, replacement)
  return setAside === undefined ? {} : { setAside }
}
