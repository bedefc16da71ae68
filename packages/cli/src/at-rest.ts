import { existsSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { CliError, complaint } from './errors.ts'
import { INSTALLED } from './installed.ts'
import { say } from './texts/complaints.ts'

/**
 * The directory of a node that somebody means. The packages keep the data beside the backups, in /var/lib/tranca/data: in the
 * folder above it everything would seem to be missing.
 *
 * @throws CliError `USAGE` if there is none
 */
export function nodeDirectory(given: string): string {
  const directory = resolve(given)
  if (!existsSync(directory)) throw complaint('noDirectory', { directory })
  if (statSync(directory).isFile()) throw complaint('fileForNodeDirectory', { file: directory })
  const found = withoutParent(directory)
  // Whoever reads that all of it is damaged would repair a node that is well.
  if (['superblock', 'log'].some((name) => existsSync(join(found, name)))) return found
  throw complaint('notNodeDirectory', { directory, example: join(INSTALLED.data, 'data') })
}

/** The same for a path that may also be a backup, or nothing. */
export function withoutParent(path: string): string {
  const inner = join(path, 'data')
  const isNode = (directory: string) => existsSync(join(directory, 'superblock'))
  return !isNode(path) && isNode(inner) ? inner : path
}

/**
 * Reads the directory of a stopped node. One that runs changes it meanwhile, and then a good directory looks damaged:
 * whoever believes it would set it aside. What is damaged looks the same when it is read again.
 *
 * @param damageIn what is wrong by that result; undefined: nothing
 * @throws CliError `LOCKED` if a node uses the directory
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

/** Copies that are read in place of the original have another name each time. */
function plain(damage: string | undefined): string | undefined {
  return damage?.replace(/tranca-inspect-\w+/g, '')
}
