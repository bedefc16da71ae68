import { createReadStream, fstatSync, type Stats, statSync } from 'node:fs'
import { type QueryColumns, QueryOutput, type QueryRow } from '@tranca/tool/internal'
import { FileError } from '@tranca/tool/saved-text'
import type { Context } from '../context.ts'
import { Exit, failed, usage } from '../errors.ts'

export const STDIN = '-'

/** A file, or a pipe. */
export interface Input {
  /** How messages name it. */
  readonly label: string
  readonly stats: Stats
  readonly isPipe: boolean
  readonly chunks: AsyncIterable<Uint8Array>
}

/** @param file `-` is standard input */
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

/** The output of a query tool. */
export class QueryFile<Column extends string> {
  readonly label: string
  /** What is known of the output once it has been read. */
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
