import { existsSync, mkdtempSync, rmdirSync } from 'node:fs'
import { join } from 'node:path'
import { type Disk, readBackupHead, StorageError } from '@tranca/storage'
import type { Config } from '../config/schema.ts'

/** Returns the folders in which this member may have written backups: the configured one, or the two defaults. */
export function backupFoldersOf({ backup, data }: Config): readonly [string, ...string[]] {
  return backup.directory === undefined ? [`${data}.backups`, join(data, 'backups')] : [backup.directory]
}

/**
 * Returns the folder to which this process writes backups. The default is beside the data directory. It is inside that
 * directory if no folder can be created beside it, as for a service that may write only to its data.
 */
export function chooseBackupFolder(config: Config): string {
  const [preferred, inside] = backupFoldersOf(config)
  if (inside === undefined || existsSync(preferred)) return preferred
  try {
    rmdirSync(mkdtempSync(preferred))
    return preferred
  } catch {
    return inside
  }
}

/**
 * Returns the path of a backup of a cluster with this member's cluster name, or undefined if its backup folder has none.
 *
 * @throws StorageError if the folder exists, but cannot be listed
 */
export async function findBackup(config: Config, disk: Disk): Promise<string | undefined> {
  const { cluster, members } = config
  for (const folder of backupFoldersOf(config)) {
    const names = await listIfFolder(disk, folder)
    for (const name of names.filter((each) => each.endsWith('.tranca')).toReversed()) {
      const path = join(folder, name)
      // Judge a file that is damaged or unreadable by its name. It still shows that the cluster has existed.
      const isOfCluster = await readBackupHead(disk, path).then(
        ({ clusterId }) => clusterId === cluster,
        () => members.some((member) => name.startsWith(`${cluster}-${member.name}-`)),
      )
      if (isOfCluster) return path
    }
  }
  return undefined
}

async function listIfFolder(disk: Disk, path: string): Promise<string[]> {
  try {
    return await disk.list(path)
  } catch (error) {
    if (!(error instanceof StorageError)) throw error
    const cause = error.cause as NodeJS.ErrnoException | undefined
    if (error.code === 'NOT_FOUND' || cause?.code === 'ENOTDIR') return []
    throw error
  }
}
