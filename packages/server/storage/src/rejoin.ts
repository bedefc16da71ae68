import { createDirectory, emptyLogStart } from './directory.ts'
import { errorCode } from './errors.ts'
import { levelStores } from './level-stores.ts'
import { resolveLimits } from './limits.ts'
import type { OpenNodeStorageOptions } from './open-node-storage.ts'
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

export interface ResetOptions extends Omit<OpenNodeStorageOptions, 'onRow' | 'initial'> {
  /**
   * The count of this node's starts that the other members have recorded, if known. The new data directory continues
   * counting above this number.
   */
  readonly startsAtLeast?: number
}

/**
 * Moves a damaged data directory aside and replaces it with an empty one, flagged as `rejoining`: the node then takes
 * part without a vote until it has caught up. Nothing is deleted. A crash at any moment leaves either the old directory
 * or the new one. If the directory is a mount point, its content is moved into a subfolder instead.
 *
 * Throws LOCKED while a process uses the directory. Throws WRONG_CLUSTER, WRONG_NODE or UNKNOWN_VERSION if the
 * directory is not damaged, but belongs to another cluster, node or release.
 */
export async function resetForRejoin(options: ResetOptions): Promise<{ setAside?: string; starts: number }> {
  try {
    return await reset(options)
  } catch (error) {
    throw withRunAsRootAdvice(error, options.directory)
  }
}

async function reset(options: ResetOptions): Promise<{ setAside?: string; starts: number }> {
  const disk = options.disk ?? systemDisk('.')
  const stores = options.stores ?? levelStores('.')
  const { directory } = options
  // First finish any directory replacement that a crash interrupted. The new directory of that attempt may be the only
  // one left, and must not be deleted as a leftover.
  await finishReplacement(disk, directory)
  // Read the old count of starts from the superblock (the metadata file). If that file is damaged too, only the other
  // members have the count (see `startsAtLeast`).
  const old = await readSuperblock(disk, directory).catch((error: unknown) => {
    if (['CRASHED', 'UNKNOWN_VERSION'].includes(errorCode(error) ?? '')) throw error
    if (permissionRefusal(error, directory) !== undefined) throw error
    return undefined
  })
  if (old !== undefined) mustBelongTo(options, old.state, directory)
  await refuseIfLocked(disk, stores, directory)
  const starts = Math.max(old?.state.starts ?? 0, options.startsAtLeast ?? 0)
  const replacement = await planReplacement(disk, stores, directory, 'damaged')
  const { fresh } = replacement
  const context = {
    directory: fresh,
    clusterId: options.clusterId,
    nodeId: options.nodeId,
    directoryId: options.directoryId,
    disk,
    stores,
    limits: resolveLimits(options.limits),
  }
  try {
    await disk.makeDirectory(fresh)
    const ledger = await createDirectory(context, emptyLogStart, { starts, rejoining: true })
    await ledger.close()
  } catch (error) {
    await discard(disk, stores, replacement).catch(() => {})
    throw error
  }
  const aside = await replaceDirectory(disk, stores, replacement)
  return { ...(aside !== undefined && { setAside: aside }), starts }
}
