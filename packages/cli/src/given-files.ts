import { existsSync, realpathSync, statSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { writeWhole } from '@tranca/certificates'
import { FileError, readText, tidyPem } from '@tranca/tool/saved-file'
import { CliError } from './errors.ts'

/**
 * Refuses to overwrite any of these files.
 *
 * @param code the error code, whose message says what to do. Use `CERT_EXISTS` if the command has --force.
 * @throws CliError with that code if one of the files exists
 */
export function mustBeNew(
  files: readonly string[],
  code: 'FILE_EXISTS' | 'CERT_EXISTS' | 'AUTHORITY_EXISTS' | 'INIT_EXISTS' = 'FILE_EXISTS',
): void {
  const there = files.find((file) => existsSync(file))
  if (there === undefined) return
  throw new CliError(code, `${there} exists`, { file: there, folder: dirname(there) })
}

/**
 * Reads a text file that the option `what` names. Certificates and keys come in the form that OpenSSL reads.
 *
 * @throws CliError `USAGE`
 */
export function readGiven(what: string, file: string): string {
  return given(what, () => tidyPem(readText(file)))
}

/**
 * Calls `read`. If it refuses a file, the error message begins with `what`, the option or setting that named the file.
 *
 * @throws CliError `USAGE`
 */
export function given<T>(what: string, read: () => T): T {
  try {
    return read()
  } catch (cause) {
    if (!(cause instanceof FileError)) throw cause
    throw Object.assign(new CliError('USAGE', `${what}: ${cause.message}`), { cause })
  }
}

/**
 * Replaces the content of a file and keeps its mode and owner, so that the member, which runs as another user, can
 * still read it. Except on Windows, the change is atomic.
 */
export function rewriteFile(file: string, text: string): void {
  const path = realpathSync(file)
  // On Windows, a new file would get the rights of its folder, and the service could no longer read it.
  if (process.platform === 'win32') return writeFileSync(path, text, { flush: true })
  const { gid, mode, uid } = statSync(path)
  writeWhole(path, text, mode & 0o777, process.getuid?.() === 0 ? { uid, gid } : undefined)
}
