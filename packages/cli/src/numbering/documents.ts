import { createReadStream, fstatSync, type Stats, statSync } from 'node:fs'
import type { DocumentNumber } from '@tranca/client'
import { printable } from '@tranca/tool'
import { QueryOutput } from '@tranca/tool/internal'
import { FileError } from '@tranca/tool/saved-text'
import type { Context } from '../context.ts'
import { failed, usage } from '../errors.ts'

const STDIN = '-'
/** A query in a pipe begins with this process. The time of a file is that of the query's end. */
const PIPE_GRACE_MS = 5_000
const FILE_GRACE_MS = 60_000
/** The system takes the time of a file from a coarse clock. */
const FILE_TIME_SLACK_MS = 100

const columns = {
  titles: {
    number:
      /^(?:number|numero|num|nro?\.?|n[º°]|serial_no|(?:invoice|document|doc)[ _](?:number|no)|numero[ _](?:d[ao][ _])?(?:nota|nf|documento)|[a-z][a-z0-9]{1,2}_(?:num|doc))$/,
    company: /^(?:cod\.?[ _]?)?(?:company|empresa)(?:_id)?$/,
    branch: /^(?:cod\.?[ _]?|[a-z][a-z0-9]{1,2}_)?(?:branch|filial)(?:_id)?$/,
    period: /^(?:period|periodo|year|ano)$/,
  },
  main: 'number',
  mainTitle: 'number',
  isValue: (text: string) => /\d/.test(text) && !/^[a-z]\w*_[a-z]\w*$/i.test(text),
} as const

/** The outputs of the queries for an application's documents: files, or pipes. */
export class DocumentFiles {
  /** How messages name the one that is being read. */
  label = ''
  rows = 0
  /** Each one has the end that its program writes after the last row. */
  isComplete = true
  readonly #context: Context
  readonly #files: readonly { readonly file: string; readonly stats: Stats }[]

  /** @param files none: standard input */
  constructor(context: Context, files: readonly string[]) {
    this.#context = context
    this.#files = (files.length === 0 ? [STDIN] : files).map((file) => {
      if (file === STDIN && process.stdin.isTTY) throw usage(context.texts.get('reconcile.noInput'))
      try {
        return { file, stats: file === STDIN ? fstatSync(0) : statSync(file) }
      } catch (error) {
        throw failed(file, error)
      }
    })
  }

  get graceMs(): number {
    return this.#files.some(({ stats }) => stats.isFile()) ? FILE_GRACE_MS : PIPE_GRACE_MS
  }

  /** Of the oldest one. */
  ageMs(): number {
    const ages = this.#files.map(({ stats }) =>
      stats.isFile() ? this.#context.io.now() - stats.mtimeMs - FILE_TIME_SLACK_MS : process.uptime() * 1_000,
    )
    return Math.max(0, ...ages)
  }

  async *read(): AsyncGenerator<DocumentNumber> {
    const { out, texts } = this.#context
    for (const { file, stats } of this.#files) {
      this.label = file === STDIN ? 'stdin' : file
      const output = new QueryOutput<keyof typeof columns.titles>(columns)
      try {
        const chunks = file === STDIN ? process.stdin : createReadStream(file)
        for await (const rows of output.read(chunks, this.label, !stats.isFile())) {
          for (const row of rows) yield row as DocumentNumber
        }
      } catch (error) {
        throw error instanceof FileError ? error : failed(this.label, error)
      }
      if (output.rows === 0 && !output.isComplete)
        throw usage(`${this.label}: ${texts.get('reconcile.empty')}`)
      if (output.unused.length > 0)
        out.warn('say.columnsUnused', { titles: printable(output.unused.join(', ')) })
      this.rows += output.rows
      this.isComplete &&= output.isComplete
    }
  }
}
