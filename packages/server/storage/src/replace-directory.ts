import { ledgerNumber, logFolder } from './directory.ts'
import type { Disk } from './disk.ts'
import { parentOf } from './disk.ts'
import { errorCode, StorageRefusal } from './errors.ts'
import type { Stores } from './stores.ts'
import { readSuperblock, superblockName } from './superblock.ts'
import { say } from './texts.ts'

/** The paths that are used to replace a data directory with a new one. */
export interface Replacement {
  readonly directory: string
  readonly kind: keyof typeof besideNames | 'before-upgrade'
  /**
   * The path at which the new data directory is built. A directory that stays incomplete at this path is never used.
   */
  readonly unfinished: string
  /**
   * The path of the new data directory once it is complete. After a crash, a starting node may move it from this path
   * into place.
   */
  readonly fresh: string
  /**
   * The subfolder of the data directory into which the old content is moved. Undefined if the whole old directory is
   * renamed instead.
   */
  readonly inside: string | undefined
}

const besideNames = {
  damaged: { unfinished: 'rejoin', fresh: 'rejoin' },
  'before-restore': { unfinished: 'restoring', fresh: 'restored' },
} as const
const NEW = '.new'
const insideName = /^(damaged|before-restore|before-upgrade)-\d+\.(new|unfinished)$/

/**
 * Chooses the paths for replacing a data directory, and deletes the leftovers of an interrupted attempt, which were
 * never in use.
 *
 * @param kind the reason for the replacement, which becomes part of the old directory's new name
 */
export async function planReplacement(
  disk: Disk,
  stores: Stores,
  directory: string,
  kind: Replacement['kind'],
): Promise<Replacement> {
  // Use subfolders of the data directory if that directory cannot be renamed, and for every format upgrade. The service
  // does the upgrade itself, and may have no write permission in the parent folder.
  if (kind === 'before-upgrade' || (await disk.isFixed(directory))) {
    await removeRemains(disk, stores, directory, await disk.list(directory))
    const inside = await freeName(disk, `${directory}/${kind}`)
    return { directory, kind, unfinished: `${inside}.unfinished`, fresh: inside + NEW, inside }
  }
  const { fresh, unfinished } = besideNames[kind]
  const replacement = {
    directory,
    kind,
    unfinished: `${directory}.${unfinished}`,
    fresh: `${directory}.${fresh}`,
    inside: undefined,
  }
  await discard(disk, stores, replacement)
  return replacement
}

/** Deletes the new directory, complete or not, that was built for a replacement. */
export async function discard(disk: Disk, stores: Stores, { fresh, unfinished }: Replacement): Promise<void> {
  await removeAll(disk, stores, new Set([fresh, unfinished]))
}

async function removeAll(disk: Disk, stores: Stores, paths: Iterable<string>): Promise<void> {
  for (const path of paths) {
    await disk.remove(path)
    await stores.remove(path)
  }
}

/**
 * Deletes the leftovers of interrupted replacements: temporary subfolders of the data directory, and a restored
 * directory next to it. If the restored directory were kept, a starting node would use it whenever the data directory
 * is missing, even years later.
 */
export async function removeRemains(
  disk: Disk,
  stores: Stores,
  directory: string,
  names: readonly string[],
): Promise<void> {
  const remains = names.filter((each) => insideName.test(each)).map((name) => `${directory}/${name}`)
  const restored = `${directory}.${besideNames['before-restore'].fresh}`
  if (await disk.exists(restored)) remains.push(restored)
  await removeAll(disk, stores, remains)
}

/**
 * Replaces a data directory with the complete new one at `replacement.fresh`. Returns the path to which the old
 * directory was moved, or undefined if there was none.
 *
 * A crash leaves either the old directory or the new one; if the crash happens between the renames, the next start
 * completes the swap with `finishReplacement`. After an error, the old directory is put back and the new one is
 * deleted. If it were kept, a starting node would use it whenever the data directory is missing, even years later.
 *
 * @throws StorageRefusal LOCKED if a process has begun to use the directory meanwhile
 */
export async function replaceDirectory(
  disk: Disk,
  stores: Stores,
  replacement: Replacement,
): Promise<string | undefined> {
  const { directory, fresh, inside, kind } = replacement
  let aside: string | undefined
  try {
    await refuseIfLocked(disk, stores, directory)
    if (inside !== undefined) return await replaceContent(disk, directory, { fresh, aside: inside })
    if (await disk.exists(directory)) {
      const free = await freeName(disk, `${directory}.${kind}`)
      await disk.rename(directory, free)
      aside = free
    }
    await disk.rename(fresh, directory)
  } catch (error) {
    await undo(disk, stores, replacement, aside).catch(() => {})
    throw error
  }
  await disk.syncDirectory(parentOf(directory))
  return aside
}

async function undo(
  disk: Disk,
  stores: Stores,
  replacement: Replacement,
  aside: string | undefined,
): Promise<void> {
  const { directory, inside } = replacement
  if (inside !== undefined) {
    // Do not undo the replacement once the old superblock (the metadata file) has been moved away. Other content may
    // have moved too, so the next start or the next repair completes the replacement.
    if (!(await disk.exists(`${directory}/${superblockName}`))) return
    if ((await disk.exists(inside)) && (await disk.list(inside)).length === 0) await disk.remove(inside)
  }
  if (aside !== undefined) await disk.rename(aside, directory)
  await discard(disk, stores, replacement)
}

/**
 * Finishes a replacement of the data directory that a crash interrupted, by moving the complete new directory into
 * place.
 */
export async function finishReplacement(disk: Disk, directory: string): Promise<void> {
  if (!(await disk.exists(directory))) {
    for (const { fresh } of [besideNames['before-restore'], besideNames.damaged]) {
      const waiting = `${directory}.${fresh}`
      // Accept any replacement directory that has a superblock (the metadata file). A node may even have used that
      // directory already, because a power cut can undo the last rename.
      if ((await readSuperblock(disk, waiting)) === undefined) continue
      await disk.rename(waiting, directory)
      await disk.syncDirectory(parentOf(directory))
      return
    }
    return
  }
  if (await disk.exists(`${directory}/${superblockName}`)) return
  for (const name of await disk.list(directory)) {
    const fresh = `${directory}/${name}`
    if (!insideName.test(name) || !name.endsWith(NEW)) continue
    if ((await readSuperblock(disk, fresh)) === undefined) continue
    await replaceContent(disk, directory, { fresh, aside: fresh.slice(0, -NEW.length) })
    return
  }
}

/**
 * Moves the old content of `directory` into `aside`, and the content of `fresh` into `directory`. Each step can be
 * repeated, so the next start can continue after a crash at any moment. Returns `aside`, or undefined if there was no
 * old content.
 */
async function replaceContent(
  disk: Disk,
  directory: string,
  { aside, fresh }: { readonly aside: string; readonly fresh: string },
): Promise<string | undefined> {
  const move = async (from: string, to: string, names: readonly string[]) => {
    for (const name of names) await disk.rename(`${from}/${name}`, `${to}/${name}`)
    await disk.syncDirectory(to)
    await disk.syncDirectory(from)
  }
  const parts = async (folder: string) =>
    (await disk.list(folder)).filter((name) => name === logFolder || ledgerNumber(name) > 0)
  await disk.makeDirectory(aside)
  // Move the old superblock (the metadata file) away first. After this step the old content is never used again: a
  // start after a crash continues with the new content.
  if (await disk.exists(`${directory}/${superblockName}`)) await move(directory, aside, [superblockName])
  // The new log folder is the first new item to be moved in. So while it is still in `fresh`, all log and ledger
  // folders in `directory` are old, and are moved aside.
  if (await disk.exists(`${fresh}/${logFolder}`)) {
    await move(directory, aside, await parts(directory))
    await move(fresh, directory, [logFolder])
  }
  await move(fresh, directory, await parts(fresh))
  await move(fresh, directory, [superblockName])
  await disk.remove(fresh)
  if ((await disk.list(aside)).length > 0) return aside
  await disk.remove(aside)
  return undefined
}

/**
 * Throws LOCKED if a process uses the data directory. The function tries the lock of every ledger folder, because the
 * metadata file that names the current folder may be missing or damaged.
 */
export async function refuseIfLocked(disk: Disk, stores: Stores, directory: string): Promise<void> {
  const names = await disk.list(directory).catch((error: unknown) => {
    if (errorCode(error) === 'NOT_FOUND') return []
    throw error
  })
  for (const name of names) {
    if (ledgerNumber(name) === 0) continue
    try {
      const store = await stores.open(`${directory}/${name}`, { create: false })
      await store.close()
    } catch (error) {
      if (errorCode(error) !== 'LOCKED') continue
      throw new StorageRefusal('LOCKED', say('inUse'), { file: directory, cause: error })
    }
  }
}

async function freeName(disk: Disk, prefix: string): Promise<string> {
  for (let number = 1; ; number++) {
    const name = `${prefix}-${number}`
    if (!(await disk.exists(name))) return name
  }
}
