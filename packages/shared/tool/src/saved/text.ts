/** Turns the bytes of a file that a person saved into text. It also runs in a browser. */
import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import { FileError, type FileProblem } from './file-error.ts'
import { tableEncodingOf } from './table-encoding.ts'

export { FileError, type FileProblem }

export const KIB = 1024
export const MIB = 1024 * KIB
/** The size limit for files of settings, keys and certificates. */
export const SIZE_MAX = 1024 * KIB
export const TABLE_LIMITS = { sizeMax: 16 * MIB, linesMax: 250_000, isTable: true } as const

export interface TextOptions {
  /** Limit on the file's size in bytes. Default: {@link SIZE_MAX}. */
  readonly sizeMax?: number
  readonly linesMax?: number
  /** True if the file is a table, which may also be in Windows-1252. */
  readonly isTable?: boolean
}

/**
 * Decodes the bytes in the encoding that their byte order mark names, or else in `encoding`. It refuses bytes that are
 * invalid in that encoding, so it never replaces a character.
 *
 * @param file named in errors
 * @throws FileError
 */
export function decodeSaved(
  bytes: Uint8Array,
  file: string,
  options: Pick<TextOptions, 'sizeMax' | 'linesMax'> = {},
  encoding = 'utf-8',
): string {
  checkSize(bytes.length, file, options.sizeMax)
  const begins = (...mark: number[]) => mark.every((byte, at) => bytes[at] === byte)
  if (begins(0x50, 0x4b, 3, 4) || begins(0xd0, 0xcf, 0x11, 0xe0)) refuse(file, { code: 'workbook' })
  if (options.linesMax !== undefined) checkLines(bytes, file, options.linesMax)
  const text = legacyHookDecode(bytes, encoding)
  // A valid file may contain U+FFFD, for example in a name that another program has damaged.
  const replaced = text.indexOf('\uFFFD')
  const fault = replaced >= 0 && !isValid(bytes, encoding) ? replaced : text.indexOf('\0')
  if (fault >= 0) refuse(file, { code: 'encoding', line: lineAt(text, fault) })
  // Some programs add a second byte order mark, and `copy` of Windows ends a file with Ctrl-Z.
  return (text.endsWith('\x1a') ? text.slice(0, -1) : text).replace(/^\uFEFF+/, '')
}

/** Reads a file that was chosen in a page. @throws FileError */
export async function readUpload(
  file: { readonly name: string; readonly size: number; arrayBuffer(): Promise<ArrayBuffer> },
  options: TextOptions = {},
): Promise<string> {
  checkSize(file.size, file.name, options.sizeMax)
  const bytes = new Uint8Array(await file.arrayBuffer())
  return decodeSaved(bytes, file.name, options, options.isTable ? await tableEncodingOf(bytes) : undefined)
}

/** @throws FileError */
export function checkSize(size: number, file: string, sizeMax = SIZE_MAX): void {
  if (size <= sizeMax) return
  const limit = sizeMax % MIB === 0 ? `${sizeMax / MIB} MiB` : `${Math.floor(sizeMax / KIB)} KiB`
  refuse(file, { code: 'tooLarge', values: { limit, size, sizeMax } })
}

function checkLines(bytes: Uint8Array, file: string, limit: number): void {
  for (const end of [0x0a, 0x0d]) {
    let count = 0
    for (let at = bytes.indexOf(end); at >= 0; at = bytes.indexOf(end, at + 1)) {
      if (++count > limit) refuse(file, { code: 'tooManyLines', values: { limit } })
    }
  }
}

function refuse(file: string, problem: FileProblem): never {
  throw new FileError(file, [problem])
}

function lineAt(text: string, offset: number): number {
  const end = /\r\n?|\n/g
  let line = 1
  while (end.test(text) && end.lastIndex <= offset) line++
  return line
}

function isValid(bytes: Uint8Array, encoding: string): boolean {
  try {
    new TextDecoder(getBOMEncoding(bytes) ?? encoding, { fatal: true }).decode(bytes)
    return true
  } catch {
    return false
  }
}
