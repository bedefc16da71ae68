import type { Context } from './directory.ts'
import { createDirectory } from './directory.ts'
import { LedgerStore } from './ledger-store.ts'
import type { NodeStorage } from './node-storage.ts'
import { readDirectory } from './read-directory.ts'
import { discard, planReplacement, replaceDirectory } from './replace-directory.ts'
import type { SuperblockState } from './superblock.ts'
import type { Entry } from './types.ts'

export interface Upgrade {
  /** The content of the superblock (the metadata file) of the format 1 directory, before the conversion. */
  readonly before: SuperblockState
  readonly convertEntry: (entry: Entry) => Entry
  /** Opens a data directory of the current format. */
  readonly open: (context: Context) => Promise<NodeStorage>
}

/**
 * The number of converted entries that are written in one append. Each entry has at most 1 MiB, so one append fits into
 * the log's write queue.
 */
const APPEND_ENTRIES = 200

/**
 * Converts a data directory from format 1 to the current format, with the same rows, entries, term, vote and commit
 * index. The new content is written into a subfolder, and is then swapped with the old content, which is kept. A crash
 * at any moment leaves either the old content or the new one. Returns the folder that holds the old content.
 */
export async function upgradeDirectory(context: Context, upgrade: Upgrade): Promise<string | undefined> {
  const { directory, disk, stores, limits } = context
  // Open the old ledger only to hold its lock. The lock keeps other processes, of the old release or of this one, out
  // of the directory during the conversion.
  const lock = await LedgerStore.load(
    stores,
    `${directory}/${upgrade.before.ledger.folder}`,
    limits,
    () => {},
  )
  const replacement = await writeConverted(context, upgrade).finally(() => lock.close())
  return replaceDirectory(disk, stores, replacement)
}

async function writeConverted(context: Context, { before, convertEntry, open }: Upgrade) {
  const { directory, disk, stores } = context
  const { checkpoint, rows, entries, commit, term, vote = 0 } = await readDirectory(disk, directory, stores)
  const replacement = await planReplacement(disk, stores, directory, 'before-upgrade')
  const converted = { ...context, directory: replacement.unfinished }
  try {
    const { rows: _count, digest: _digest, ...meta } = checkpoint
    const { starts, rejoining } = before
    const ledger = await createDirectory(converted, meta, { starts, rejoining })
    try {
      await (await ledger.prepare(rows, meta)).write()
    } finally {
      await ledger.close()
    }
    const storage = await open(converted)
    try {
      await storage.log.append({ hardState: { term, vote, commit: meta.index } })
      for (let at = 0; at < entries.length; at += APPEND_ENTRIES) {
        await storage.log.append({ entries: entries.slice(at, at + APPEND_ENTRIES).map(convertEntry) })
      }
      await storage.log.append({ hardState: { term, vote, commit } })
    } finally {
      await storage.close()
    }
    await disk.rename(replacement.unfinished, replacement.fresh)
    await disk.syncDirectory(directory)
    return replacement
  } catch (error) {
    await discard(disk, stores, replacement).catch(() => {})
    throw error
  }
}
