import { createReadStream, fstatSync, type Stats, statSync } from 'node:fs'
import { type QueryColumns, QueryOutput, type QueryRow } from '@tranca/tool/internal'
import { FileError } from '@tranca/tool/saved-text'
import type { Context } from '../context.ts'
import { failed, usage } from '../errors.ts'

const STDIN = '-'

/** The output of a query tool: a file, or a pipe. */
export class QueryFile<Column extends string> {
  /** How messages name it. */
  readonly label: string
  readonly stats: Stats
  /** What is known of the output once it has been read. */
  readonly output: QueryOutput<Column>
  readonly #file: string

  /** @param file `-` is standard input */
  constructor({ texts }: Context, columns: QueryColumns<Column>, file: string = STDIN) {
    if (file === STDIN && process.stdin.isTTY) throw usage(texts.get('reconcile.noInput'))
    try {
      this.stats = file === STDIN ? fstatSync(0) : statSync(file)
    } catch (error) {
      throw failed(file, error)
    }
    this.label = file === STDIN ? 'stdin' : file
    this.output = new QueryOutput(columns)
    this.#file = file
  }

  async *read(): AsyncGenerator<readonly QueryRow<Column>[]> {
    try {
      const chunks = this.#file === STDIN ? process.stdin : createReadStream(this.#file)
      yield* this.output.read(chunks, this.label, !this.stats.isFile())
    } catch (error) {
      throw error instanceof FileError ? error : failed(this.label, error)
    }
  }
}
