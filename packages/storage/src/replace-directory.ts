import { ledgerNumber, logFolder } from './directory.ts'
import type { Disk } from './disk.ts'
import { parentOf } from './disk.ts'
import { errorCode, StorageRefusal } from './errors.ts'
import type { Stores } from './stores.ts'
import { readSuperblock, superblockName } from './superblock.ts'
import { say } from './texts.ts'

/** Where a new directory is made. */
export interface Replacement {
  readonly directory: string
  readonly kind: keyof typeof besideNames | 'before-upgrade'
  /** What is made here is never used if it stays unfinished. */
  readonly unfinished: string
  /** A directory with this name is complete: a start may take it. */
  readonly fresh: string
  /** The old content goes to this folder; undefined: the old directory itself gets another name. */
  readonly inside: string | undefined
}

const besideNames = {
  damaged: { unfinished: 'rejoin', fresh: 'rejoin' },
  'before-restore': { unfinished: 'restoring', fresh: 'restored' },
} as const
const NEW = '.new'
const insideName = /^(damaged|before-restore|before-upgrade)-\d+\.(new|unfinished)$/

/**
 * Chooses the names, and removes the remains of an interrupted attempt, which were never in use.
 *
 * @param kind how the old directory is called afterwards
 */
export async function planReplacement(
  disk: Disk,
  stores: Stores,
  directory: string,
  kind: Replacement['kind'],
): Promise<Replacement> {
  // A service converts its directory by itself, and may have no rights beside it.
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

/** Removes what was made for a replacement. */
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
 * Removes what a crash left of replacements inside of a directory, and a restored one that waits beside it: a start would
 * take that whenever the directory is missing, also years later.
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
 * Replaces a directory with the complete one at `fresh`, and returns where the old one is now, if there was one. A crash
 * leaves the old directory or the new one; `finishReplacement` of a start handles the moment in between. After an error,
 * the old one is in its place, and the new one is gone: a start would take it whenever the directory is missing, also
 * years later.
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
    // Some of the content may have moved: the next start, or the next repair, goes on.
    if (!(await disk.exists(`${directory}/${superblockName}`))) return
    if ((await disk.exists(inside)) && (await disk.list(inside)).length === 0) await disk.remove(inside)
  }
  if (aside !== undefined) await disk.rename(aside, directory)
  await discard(disk, stores, replacement)
}

/** Finishes a replacement that a crash interrupted: the new directory is complete and only needs its place. */
export async function finishReplacement(disk: Disk, directory: string): Promise<void> {
  if (!(await disk.exists(directory))) {
    for (const { fresh } of [besideNames['before-restore'], besideNames.damaged]) {
      const waiting = `${directory}.${fresh}`
      // It may even have been in use: a power cut can take back the last change of a name.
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

/** Each step can be repeated, so a start can go on after a crash at any moment. Returns `aside` if there was anything. */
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
  // From here on the old one is not used any more: a start goes on with the new one.
  if (await disk.exists(`${directory}/${superblockName}`)) await move(directory, aside, [superblockName])
  // The new log comes first: until it is there, all parts in the directory are old.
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

/** Tries every ledger in the directory: without a superblock, nobody knows which one is in use. */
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
