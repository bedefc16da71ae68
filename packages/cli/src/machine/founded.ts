import { dirname } from 'node:path'
import { writeWhole } from '@tranca/certificates'
import type { Config } from '@tranca/node'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import { syncFolder } from './files.ts'

const TEXT = 'While this file exists, this member founds no new cluster. See docs/recovery.md.\n'

/** Writes the file that forbids the member of this configuration to found a cluster, and returns its path. */
export async function forbidFounding(configFile: string): Promise<string> {
  const { foundedFileOf } = await import('@tranca/node/internal')
  const file = foundedFileOf(configFile)
  writeWhole(file, TEXT, 0o644)
  syncFolder(dirname(file))
  return file
}

/**
 * Forbids an existing member to found another cluster.
 *
 * @returns undefined if the member belongs to no cluster yet, because it may still have to found its first one
 */
export async function protectMember(
  configFile: string,
): Promise<{ changed: boolean; file: string } | undefined> {
  const { loadConfig } = await import('@tranca/node')
  const { belongsToCluster } = await import('@tranca/node/internal')
  const config = loadConfig(configFile)
  if (config.foundedFile !== undefined) return { changed: false, file: config.foundedFile }
  if (!(await belongsToCluster(config))) return undefined
  return { changed: true, file: await forbidFounding(configFile) }
}

/** @throws CliError `USAGE` if the member's backup folder has a backup of an earlier cluster with the same name */
export async function mustHaveNoBackup({ texts }: Context, config: Config): Promise<void> {
  const { findBackup } = await import('@tranca/node/internal')
  const { systemDisk } = await import('@tranca/storage')
  const file = await findBackup(config, systemDisk())
  if (file !== undefined) throw usage(texts.get('say.hasBackupAlready', { file }))
}
