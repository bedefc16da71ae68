/** Reads files that people save. Each function limits the size, and throws only `FileError`. */
import { closeSync, fstatSync, openSync, readSync } from 'node:fs'
import { loadDetector } from './detector.ts'
import { isExposed } from './exposure.ts'
import { FileError, type FileProblem } from './file-error.ts'
import { detectEncoding, needsDetector } from './table-encoding.ts'
import { checkSize, decodeSaved, KIB, SIZE_MAX, type TextOptions } from './text.ts'

export { FileError, isExposed }

export interface FileOptions extends TextOptions {
  /** Refuses a file that is too open for a secret: see `isExposed`. */
  readonly ownerOnly?: boolean
}

/** Reads the text of a file, and leaves its line ends as they are. */
export function readText(file: string, options: FileOptions = {}): string {
  const bytes = readBytes(file, options)
  const encoding = options.isTable && needsDetector(bytes) ? detectEncoding(bytes, loadDetector()) : undefined
  return decodeSaved(bytes, file, options, encoding)
}

/**
 * Reads certificates or a private key into the form that OpenSSL needs, even if a mail or an editor has indented them.
 */
export function readPem(file: string, options: FileOptions = {}): string {
  return tidyPem(readText(file, options))
}

/** Removes the indentation and the empty lines from PEM. Any other text is returned unchanged. */
export function tidyPem(text: string): string {
  if (!/^[^\S\r\n]*-----BEGIN /m.test(text)) return text
  const lines = text.split(/\r\n|\n|\r/).map((line) => line.trim())
  // Empty lines are dropped, except the one that must follow the headers of an encrypted key.
  const kept = lines.filter((line, at) => line !== '' || lines[at - 1]?.startsWith('DEK-Info:'))
  return kept.map((line) => `${line}\n`).join('')
}

/**
 * Reads a password or a token, which is the file's only line that is not empty. Its spaces stay, because a password may
 * have them.
 */
export function readSecret(
  file: string,
  options: FileOptions & { readonly mayBeEmpty?: boolean } = {},
): string {
  const lines = readText(file, options).split(/\r\n|\n|\r/)
  const first = lines.findIndex((line) => line.trim() !== '')
  if (first < 0 && options.mayBeEmpty) return ''
  if (first < 0) throw new FileError(file, [{ code: 'emptySecret' }])
  const second = lines.findIndex((line, at) => at > first && line.trim() !== '')
  if (second >= 0) throw new FileError(file, [{ code: 'secondLine', line: second + 1 }])
  return lines[first]!
}

/**
 * Reads at most `sizeMax` bytes, and refuses a larger file. It reads in chunks, because a pipe or a device has no size
 * in advance.
 */
export function readBytes(file: string, { sizeMax = SIZE_MAX, ownerOnly }: FileOptions = {}): Buffer {
  let descriptor: number | undefined
  try {
    descriptor = openSync(file, 'r')
    const { mode, gid, size } = fstatSync(descriptor)
    checkSize(size, file, sizeMax)
    if (ownerOnly && isExposed({ mode, gid })) {
      const octal = (mode & 0o777).toString(8).padStart(4, '0')
      throw new FileError(file, [{ code: 'exposed', values: { mode: octal } }])
    }
    const chunks: Buffer[] = []
    const chunk = Buffer.alloc(64 * KIB)
    for (let total = 0; ;) {
      const count = readSync(descriptor, chunk)
      if (count === 0) return Buffer.concat(chunks)
      total += count
      checkSize(total, file, sizeMax)
      chunks.push(Buffer.from(chunk.subarray(0, count)))
    }
  } catch (cause) {
    if (cause instanceof FileError) throw cause
    throw new FileError(file, [problemOf(cause as NodeJS.ErrnoException)], { cause })
  } finally {
    if (descriptor !== undefined) closeSync(descriptor)
  }
}

export function isRefusedAs(error: unknown, code: FileProblem['code']): error is FileError {
  return error instanceof FileError && error.problems[0]?.code === code
}

function problemOf({ code, message }: NodeJS.ErrnoException): FileProblem {
  if (code === 'ENOENT') return { code: 'notFound' }
  if (code === 'EACCES' || code === 'EPERM') return { code: 'notPermitted' }
  return code === 'EISDIR' ? { code: 'directory' } : { code: 'unreadable', values: { reason: message } }
}
