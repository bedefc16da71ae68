import { accessSync, constants, mkdirSync, statSync } from 'node:fs'
import { dirname, join, resolve, sep } from 'node:path'
import { UsageError } from './usage-error.ts'

/**
 * Checks before a long run that its output file can be written, so that a missing folder does not show only at the end.
 * It creates and changes nothing.
 *
 * @param option by which the file was named, such as `--json`
 * @param file undefined if it was not given
 * @throws UsageError
 */
export function checkWritable(option: string, file: string | undefined): void {
  if (file === undefined) return
  const refused = (why: string): UsageError => refusal(option, file, 'file', why)
  try {
    const place = statSync(file, { throwIfNoEntry: false })
    if (place?.isDirectory()) throw refused('it is a folder')
    // `statSync` also reports no entry if the parent is a file. With the trailing separator, `accessSync` fails then.
    accessSync(place === undefined ? join(dirname(resolve(file)), sep) : file, constants.W_OK)
  } catch (error) {
    throw error instanceof UsageError ? error : refused(messageOf(error))
  }
}

/**
 * Creates an output folder with its parents, and checks that files can be written in it.
 *
 * @param option by which the folder was named, such as `--histories`
 * @param folder undefined if it was not given
 * @throws UsageError
 */
export function makeFolder(option: string, folder: string | undefined): void {
  if (folder === undefined) return
  try {
    mkdirSync(folder, { recursive: true })
    accessSync(folder, constants.W_OK)
  } catch (error) {
    throw refusal(option, folder, 'folder', messageOf(error))
  }
}

function refusal(option: string, path: string, what: 'file' | 'folder', why: string): UsageError {
  return new UsageError(`${option}: ${JSON.stringify(path)}, expected a ${what} that can be written: ${why}`)
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
