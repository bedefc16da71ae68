import { existsSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { CliError, complaint } from './errors.ts'
import { INSTALLED } from './installed.ts'
import { say } from './texts/complaints.ts'

/**
 * Returns the member's data directory that a given path means.
 * The path may also be the folder above `data`, such as /var/lib/tranca.
 * @throws CliError `USAGE` if it is no data directory
 */
export function nodeDirectory(given: string): string {
  const directory = resolve(given)
  if (!existsSync(directory)) throw complaint('noDirectory', { directory })
  if (statSync(directory).isFile()) throw complaint('fileForNodeDirectory', { file: directory })
  const found = withoutParent(directory)
  // Refuse an unrelated folder. It would be reported as damaged, and the user might repair a healthy member.
  if (['superblock', 'log'].some((name) => existsSync(join(found, name)))) return found
  throw complaint('notNodeDirectory', { directory, example: join(INSTALLED.data, 'data') })
}

/** Returns the subfolder `data` if that is a member's data directory and `path` is not. Otherwise returns `path`. */
export function withoutParent(path: string): string {
  const inner = join(path, 'data')
  const isNode = (directory: string) => existsSync(join(directory, 'superblock'))
  return !isNode(path) && isNode(inner) ? inner : path
}

/**
 * Reads the data directory of a stopped member. A running member changes its files, which then look damaged.
 * So damage is reported only if a second reading finds the same.
 * @param damageIn describes the damage that a result shows, or returns undefined
 * @throws CliError `LOCKED` if a member uses the directory
 */
export async function readAtRest<T>(
  directory: string,
  read: () => Promise<T>,
  damageIn: (result: T) => string | undefined = () => undefined,
): Promise<T> {
  const look = async (): Promise<{ result?: T; error?: unknown; damage: string | undefined }> => {
    try {
      const result = await read()
      return { result, damage: damageIn(result) }
    } catch (error) {
      return { error, damage: String(error) }
    }
  }
  const first = await look()
  if (first.damage !== undefined && plain(first.damage) !== plain((await look()).damage))
    throw new CliError('LOCKED', say('directoryInUse', { directory }))
  if ('error' in first) throw first.error
  return first.result as T
}

/** Removes the random name of the temporary copy from a damage report, so that two reports can be compared. */
function plain(damage: string | undefined): string | undefined {
  return damage?.replace(/tranca-inspect-\w+/g, '')
}
