import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'
import { FileError } from './file-error.ts'
import { tableEncodingOf } from './table-encoding.ts'
import { decodeSaved, KIB, MIB } from './text.ts'

const LINE_SIZE_MAX = MIB
/** The input is decoded in pieces of about this size, so that one piece is enough to choose the encoding. */
const PIECE_SIZE = 64 * KIB

export interface Lines {
  /** The number of the first of these lines in the file, from 1. */
  readonly line: number
  readonly lines: readonly string[]
  /** True if the input has ended, and its last line has no line end. */
  readonly isOpenEnded: boolean
}

/**
 * Decodes a table of any length from a file or a pipe, a piece at a time. The byte order mark, or else the first piece
 * that is not ASCII, decides the encoding of the whole table.
 *
 * @param file named in errors
 * @throws FileError
 */
export async function* readLines(chunks: AsyncIterable<Uint8Array>, file: string): AsyncGenerator<Lines> {
  let line = 1
  let rest = Buffer.alloc(0)
  let lineEnds: readonly Buffer[] | undefined
  let encoding: string | undefined
  const take = async (size: number, isLast: boolean): Promise<Lines> => {
    const piece = rest.subarray(0, size)
    encoding ??= await tableEncodingOf(piece)
    const lines = decodeAt(piece, file, line, encoding).split(/\r*\n|\r/)
    rest = rest.subarray(size)
    const isOpenEnded = lines.at(-1) !== ''
    if (!isOpenEnded) lines.pop()
    line += lines.length
    return { line: line - lines.length, lines, isOpenEnded: isLast && isOpenEnded }
  }
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk])
    if (rest.length < PIECE_SIZE) continue
    lineEnds ??= lineEndsOf(rest)
    const size = wholeLinesOf(rest, lineEnds)
    if (size > 0) yield take(size, false)
    if (rest.length <= LINE_SIZE_MAX) continue
    // Bytes that are no text get their own error. The cut may split a character, which only Windows-1252 tolerates.
    decodeAt(rest.subarray(0, PIECE_SIZE), file, line, 'windows-1252')
    const values = { limit: '1 MiB', size: rest.length, sizeMax: LINE_SIZE_MAX }
    throw new FileError(file, [{ code: 'tooLarge', line, values }])
  }
  yield take(rest.length, true)
}

function lineEndsOf(begin: Buffer): readonly Buffer[] {
  const marked = getBOMEncoding(begin)
  return [0x0a, 0x0d].map((end) =>
    Buffer.from(marked === 'utf-16le' ? [end, 0] : marked === 'utf-16be' ? [0, end] : [end]),
  )
}

/**
 * Returns how many bytes belong to whole lines. A carriage return ends a line only if the bytes have no line feed, and
 * if more bytes follow it.
 */
function wholeLinesOf(bytes: Buffer, lineEnds: readonly Buffer[]): number {
  for (const end of lineEnds) {
    let at = bytes.lastIndexOf(end, bytes.length - 3 * end.length)
    while (at > 0 && at % end.length !== 0) at = bytes.lastIndexOf(end, at - 1)
    if (at > 0) return at + end.length
  }
  return 0
}

function decodeAt(bytes: Buffer, file: string, line: number, encoding: string | undefined): string {
  try {
    return decodeSaved(bytes, file, { sizeMax: bytes.length }, encoding)
  } catch (error) {
    if (!(error instanceof FileError)) throw error
    throw new FileError(
      file,
      error.problems.map((one) => ({ ...one, ...(one.line && { line: one.line + line - 1 }) })),
    )
  }
}
