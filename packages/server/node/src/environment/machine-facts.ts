import { readdir, stat, statfs } from 'node:fs/promises'
import { join } from 'node:path'
import { descriptorsMax } from './descriptors.ts'

/**
 * The maximum number of files in the data directory whose owner is checked. A normal data directory has a few dozen.
 */
const FILES_LOOKED_AT_MAX = 1_000
const FOREIGN_SHOWN_MAX = 10
/** The file system type codes of tmpfs and ramfs in Linux's statfs(2). */
const IN_MEMORY: ReadonlySet<number> = new Set([0x01021994, 0x858458f6])

export interface DiskFacts {
  readonly path: string
  readonly freeBytes: number
  readonly totalBytes: number
  readonly freeFiles: number
  readonly totalFiles: number
  readonly inMemory?: boolean
}

/**
 * Returns the free and total space of the file system that contains a folder. Returns undefined if the query fails, for
 * example because the folder does not exist.
 */
export async function diskFacts(path: string): Promise<DiskFacts | undefined> {
  const found = await statfs(path).catch(() => undefined)
  if (found === undefined) return undefined
  const { bsize, bavail, blocks, ffree, files, type } = found
  const room = { freeBytes: bavail * bsize, totalBytes: blocks * bsize, freeFiles: ffree, totalFiles: files }
  return { path, ...room, ...(IN_MEMORY.has(type) && { inMemory: true }) }
}

/** Returns true if two folders are on the same file system, and false if they are not or one of them does not exist. */
export async function isSameDevice(one: string, other: string): Promise<boolean> {
  const [first, second] = await Promise.all([one, other].map((path) => stat(path).catch(() => undefined)))
  return first !== undefined && first.dev === second?.dev
}

/**
 * Returns some of the files below a folder that are not owned by the user of this process. A restore or a copy made as
 * root leaves such files.
 */
export async function foreignFiles(directory: string): Promise<string[]> {
  const user = process.getuid?.()
  if (user === undefined) return []
  const names = await readdir(directory, { recursive: true }).catch(() => [])
  const foreign: string[] = []
  for (const name of ['.', ...names.slice(0, FILES_LOOKED_AT_MAX)]) {
    const path = join(directory, name)
    // The file may have been deleted since the directory was listed.
    const found = await stat(path).catch(() => undefined)
    if (found !== undefined && found.uid !== user) foreign.push(path)
    if (foreign.length === FOREIGN_SHOWN_MAX) break
  }
  return foreign
}

/**
 * Returns the number of open file descriptors of this process and their limit. Returns undefined if the operating
 * system does not provide them.
 */
export async function descriptorFacts(): Promise<{ open: number; max: number } | undefined> {
  const open = await readdir('/proc/self/fd').catch(() => undefined)
  const max = descriptorsMax()
  return open === undefined || !Number.isFinite(max) ? undefined : { open: open.length, max }
}
