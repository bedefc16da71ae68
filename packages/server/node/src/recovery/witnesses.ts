import { readdir, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import type { Config } from '../config/schema.ts'
import { backupFoldersOf } from './backup-folder.ts'

/** Matches the name that a restore or a repair gives to the old data directory when it sets that directory aside. */
const SET_ASIDE = /(?:^|\.)(?:before-restore|damaged)-\d+$/

/**
 * Returns the paths of other states of the cluster on this machine, which may contain later revocations of credentials
 * than the state being restored. These are the newest scheduled backup, and the data directory that was set aside last.
 * Older backups and directories are skipped, because the newest of each kind includes their revocations.
 */
export async function otherStatePaths(config: Config): Promise<string[]> {
  const { cluster, data } = config
  const isBackup = (name: string) => name.startsWith(`${cluster}-`) && name.endsWith('.tranca')
  const isBeside = (name: string) => name.startsWith(`${basename(data)}.`) && SET_ASIDE.test(name)
  const found = await Promise.all([
    ...backupFoldersOf(config).map((folder) => newestIn(folder, isBackup)),
    newestIn(dirname(data), isBeside),
    // Search inside the data directory too. If that directory is a mount point, the old data is set aside inside it.
    newestIn(data, (name) => SET_ASIDE.test(name)),
  ])
  return found.filter((path) => path !== undefined)
}

async function newestIn(folder: string, isWanted: (name: string) => boolean): Promise<string | undefined> {
  try {
    const paths = (await readdir(folder)).filter(isWanted).map((name) => join(folder, name))
    const dated = await Promise.all(paths.map(async (path) => ({ path, ms: (await stat(path)).mtimeMs })))
    return dated.sort((one, other) => other.ms - one.ms)[0]?.path
  } catch {
    // Ignore a folder of old backups or data that cannot be read, because a new machine does not have one. The restore
    // may then miss recent revocations of credentials, but it always warns about that.
    return undefined
  }
}
