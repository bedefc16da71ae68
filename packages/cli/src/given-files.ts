import { existsSync, realpathSync, statSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { writeWhole } from '@tranca/certificates'
import { FileError, readText, tidyPem } from '@tranca/tool/saved-file'
import { CliError } from './errors.ts'

/**
 * @param code its text says what can be done: `CERT_EXISTS` where the command has --force
 * @throws CliError with that code, if one of them is there: nothing is written over unless somebody says so
 */
export function mustBeNew(
  files: readonly string[],
  code: 'FILE_EXISTS' | 'CERT_EXISTS' | 'AUTHORITY_EXISTS' | 'INIT_EXISTS' = 'FILE_EXISTS',
): void {
  const there = files.find((file) => existsSync(file))
  if (there === undefined) return
  throw new CliError(code, `${there} exists`, { file: there, folder: dirname(there) })
}

/** The text of a file; certificates and keys come in the form that OpenSSL reads. @throws CliError `USAGE` */
export function readGiven(what: string, file: string): string {
  return given(what, () => tidyPem(readText(file)))
}

/** Puts the option or setting that named a file before the reader's refusal. @throws CliError `USAGE` */
export function given<T>(what: string, read: () => T): T {
  try {
    return read()
  } catch (cause) {
    if (!(cause instanceof FileError)) throw cause
    throw Object.assign(new CliError('USAGE', `${what}: ${cause.message}`), { cause })
  }
}

/** A file that somebody else reads, such as the node as its own user: rights and owner stay, and it is whole at any time. */
export function rewriteFile(file: string, text: string): void {
  const path = realpathSync(file)
  // On Windows, a new file would get the rights of its folder, and the service could no longer read it.
  if (process.platform === 'win32') return writeFileSync(path, text, { flush: true })
  const { gid, mode, uid } = statSync(path)
  writeWhole(path, text, mode & 0o777, process.getuid?.() === 0 ? { uid, gid } : undefined)
}
