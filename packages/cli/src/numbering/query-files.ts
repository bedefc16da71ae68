import { createReadStream, fstatSync, type Stats, statSync } from 'node:fs'
import { type QueryColumns, QueryOutput, type QueryRow } from '@tranca/tool/internal'
import { FileError } from '@tranca/tool/saved-text'
import type { Context } from '../context.ts'
import { Exit, failed, usage } from '../errors.ts'

export const STDIN = '-'

/** An opened file or pipe that a command reads. */
export interface Input {
  /** The input's name in messages: its path, or `stdin`. */
  readonly label: string
  readonly stats: Stats
  readonly isPipe: boolean
  readonly chunks: AsyncIterable<Uint8Array>
}

/** Opens a file, or standard input if `file` is `-`. */
export function openInput({ texts }: Context, file: string = STDIN): Input {
  if (file === STDIN && process.stdin.isTTY) throw usage(texts.get('reconcile.noInput'))
  async function* chunks(): AsyncGenerator<Uint8Array> {
    yield* file === STDIN ? process.stdin : createReadStream(file)
  }
  try {
    const stats = file === STDIN ? fstatSync(0) : statSync(file)
    return { label: file === STDIN ? 'stdin' : file, stats, isPipe: !stats.isFile(), chunks: chunks() }
  } catch (error) {
    throw failed(file, error)
  }
}

export function unreadable(label: string, error: unknown): Error {
  return error instanceof FileError || error instanceof Exit ? error : failed(label, error)
}

/** Reads rows from a file or pipe with the output of a query tool such as `psql`. */
export class QueryFile<Column extends string> {
  readonly label: string
  /** The parser, which knows after reading whether the output was complete. */
  readonly output: QueryOutput<Column>
  readonly #input: Input

  constructor(context: Context, columns: QueryColumns<Column>, file: string) {
    this.#input = openInput(context, file)
    this.label = this.#input.label
    this.output = new QueryOutput(columns)
  }

  async *read(): AsyncGenerator<readonly QueryRow<Column>[]> {
    try {
      yield* this.output.read(this.#input.chunks, this.label, this.#input.isPipe)
    } catch (error) {
      throw unreadable(this.label, error)
    }
  }
}
