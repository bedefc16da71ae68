import { FileError } from './file-error.ts'
import { decodeSaved, KIB, MIB, orderOfUtf16 } from './text.ts'

const LINE_SIZE_MAX = MIB
/** Enough to tell the encoding. */
const FIRST_SIZE = 4 * KIB

export interface Lines {
  /** Of the first one, from 1. */
  readonly line: number
  readonly lines: readonly string[]
  /** The input has ended, and its last line has no line end. */
  readonly isOpenEnded: boolean
}

/**
 * Decodes a file or a pipe of any length as `decodeSaved` does, a few lines at a time.
 *
 * @param file named in errors
 * @throws FileError
 */
export async function* readLines(chunks: AsyncIterable<Uint8Array>, file: string): AsyncGenerator<Lines> {
  let line = 1
  let rest = Buffer.alloc(0)
  let lineEnds: readonly Buffer[] | undefined
  const take = (size: number, isLast: boolean): Lines => {
    const lines = decodeAt(rest.subarray(0, size), file, line).split(/\r*\n|\r/)
    rest = rest.subarray(size)
    const isOpenEnded = lines.at(-1) !== ''
    if (!isOpenEnded) lines.pop()
    line += lines.length
    return { line: line - lines.length, lines, isOpenEnded: isLast && isOpenEnded }
  }
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk])
    if (rest.length < FIRST_SIZE) continue
    lineEnds ??= lineEndsOf(rest)
    const size = wholeLinesOf(rest, lineEnds)
    if (size > 0) yield take(size, false)
    if (rest.length <= LINE_SIZE_MAX) continue
    // It refuses a workbook, or other bytes that are no text, by their own cause.
    decodeAt(rest.subarray(0, FIRST_SIZE), file, line)
    const values = { limit: '1 MiB', size: rest.length, sizeMax: LINE_SIZE_MAX }
    throw new FileError(file, [{ code: 'tooLarge', line, values }])
  }
  yield take(rest.length, true)
}

function lineEndsOf(begin: Buffer): readonly Buffer[] {
  const order = orderOfUtf16(begin)
  return [0x0a, 0x0d].map((end) =>
    Buffer.from(order === undefined ? [end] : order === 'le' ? [end, 0] : [0, end]),
  )
}

/** The size up to the last line end. A carriage return counts only in a file without line feeds, and not as the last byte. */
function wholeLinesOf(bytes: Buffer, lineEnds: readonly Buffer[]): number {
  for (const end of lineEnds) {
    let at = bytes.lastIndexOf(end, bytes.length - 3 * end.length)
    while (at > 0 && at % end.length !== 0) at = bytes.lastIndexOf(end, at - 1)
    if (at > 0) return at + end.length
  }
  return 0
}

function decodeAt(bytes: Buffer, file: string, line: number): string {
  try {
    return decodeSaved(bytes, file, { sizeMax: bytes.length })
  } catch (error) {
    if (!(error instanceof FileError)) throw error
    throw new FileError(
      file,
      error.problems.map((one) => ({ ...one, ...(one.line && { line: one.line + line - 1 }) })),
    )
  }
}
