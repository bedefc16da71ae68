/** Turns the bytes of a file that a person saved into text. It also runs in a browser. */
import { FileError, type FileProblem } from './file-error.ts'

export { FileError, type FileProblem }

export const KIB = 1024
export const MIB = 1024 * KIB
/** For settings, keys and certificates. */
export const SIZE_MAX = 1024 * KIB
export const TABLE_LIMITS = { sizeMax: 16 * MIB, linesMax: 250_000 } as const

export interface TextOptions {
  /** In bytes; {@link SIZE_MAX} if absent. */
  readonly sizeMax?: number
  readonly linesMax?: number
  /** `#` begins a comment, whose encoding does not matter. */
  readonly comments?: boolean
}

/**
 * Decodes UTF-8 and UTF-16, each with or without a byte order mark, and Windows-1252. It never replaces a character.
 *
 * @param file named in errors
 * @throws FileError
 */
export function decodeSaved(bytes: Uint8Array, file: string, options: TextOptions = {}): string {
  checkSize(bytes.length, file, options.sizeMax)
  const begins = (...mark: number[]) => mark.every((byte, at) => bytes[at] === byte)
  if (begins(0x50, 0x4b, 3, 4) || begins(0xd0, 0xcf, 0x11, 0xe0)) refuse(file, { code: 'workbook' })
  if (begins(0xff, 0xfe, 0, 0) || begins(0, 0, 0xfe, 0xff)) {
    refuse(file, { code: 'otherEncoding', values: { encoding: 'UTF-32' } })
  }
  const order = orderOfUtf16(bytes)
  if (options.linesMax !== undefined) checkLines(bytes, file, options.linesMax)
  const text =
    order === undefined
      ? (strictly('utf-8', bytes) ?? decodeLines(bytes, file, options.comments === true))
      : decodeUtf16(bytes, order, file)
  const zero = text.indexOf('\0')
  if (zero >= 0) refuse(file, { code: 'binary', line: lineAt(text, zero) })
  // Some programs add a second mark, and `copy` of Windows ends a file with Ctrl-Z.
  return (text.endsWith('\x1a') ? text.slice(0, -1) : text).replace(/^\uFEFF+/, '')
}

/** Reads a file that was chosen in a page. @throws FileError */
export async function readUpload(
  file: { readonly name: string; readonly size: number; arrayBuffer(): Promise<ArrayBuffer> },
  options: TextOptions = {},
): Promise<string> {
  checkSize(file.size, file.name, options.sizeMax)
  return decodeSaved(new Uint8Array(await file.arrayBuffer()), file.name, options)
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

function strictly(encoding: string, bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    return undefined
  }
}

/** Undefined: it is not UTF-16. Without a byte order mark, every second byte of a Latin text is zero. */
export function orderOfUtf16(bytes: Uint8Array): 'le' | 'be' | undefined {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'le'
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'be'
  const sample = bytes.subarray(0, 4 * KIB)
  const zeros = [0, 0] as [number, number]
  for (const [at, byte] of sample.entries()) if (byte === 0) zeros[(at % 2) as 0 | 1]++
  const [even, odd] = zeros
  if (Math.max(even, odd) * 4 < sample.length) return undefined
  return odd > 4 * even ? 'le' : even > 4 * odd ? 'be' : undefined
}

function decodeUtf16(bytes: Uint8Array, order: 'le' | 'be', file: string): string {
  return (
    strictly(`utf-16${order}`, bytes) ?? refuse(file, { code: 'damagedText', values: { encoding: 'UTF-16' } })
  )
}

/** Accented letters and punctuation of UTF-8, byte by byte. These pairs make no sense in Windows-1252. */
const utf8Bytes = /\xc3[\x80-\x83\x87-\x8a\x8d\x9a\xa1-\xba\xbc]|\xc2[\xaa\xb0\xba]|\xe2\x80[\x90-\xa6]/
/** Bytes that Windows-1252 lacks, and signs inside a word where the DOS console or an old Mac has accented letters. */
const foreignBytes = /[\x81\x8d\x8f\x90\x9d]|[a-z][\x82\x83\x87\x88\x8b\x8e\xa1-\xa3\xc6][a-z\xc6\xe4]/

/** For bytes that are not UTF-8 as a whole. A file that two programs wrote may have lines in either encoding. */
function decodeLines(bytes: Uint8Array, file: string, comments: boolean): string {
  const raw = latin1(bytes)
  const zero = raw.indexOf('\0')
  if (zero >= 0) refuse(file, { code: 'binary', line: lineAt(raw, zero) })
  const isMarked = raw.startsWith('\xef\xbb\xbf')
  const hasUtf8 = isMarked || utf8Bytes.test(raw)
  const decodeLine = (line: string, offset: number): string | FileProblem => {
    const utf8 = hasUtf8 ? strictly('utf-8', bytes.subarray(offset, offset + line.length)) : undefined
    if (utf8 !== undefined) return utf8
    if (isMarked) return { code: 'damagedText', values: { encoding: 'UTF-8' } }
    if (utf8Bytes.test(line)) return { code: 'mixedEncodings' }
    if (foreignBytes.test(line))
      return { code: 'otherEncoding', values: { encoding: 'CP850 (DOS) / Mac Roman' } }
    return new TextDecoder('windows-1252').decode(bytes.subarray(offset, offset + line.length))
  }
  return raw.replace(/[^\r\n]+/g, (line, offset: number) => {
    if (!/[\x80-\xff]/.test(line)) return line
    let decoded = decodeLine(line, offset)
    const comment = comments ? line.search(/(?<=^|^\xef\xbb\xbf|[ \t])#/) : -1
    if (typeof decoded !== 'string' && comment >= 0) decoded = decodeLine(line.slice(0, comment + 1), offset)
    return typeof decoded === 'string' ? decoded : refuse(file, { ...decoded, line: lineAt(raw, offset) })
  })
}

/** One character for each byte. */
function latin1(bytes: Uint8Array): string {
  return new TextDecoder('utf-16le').decode(new Uint16Array(bytes))
}
