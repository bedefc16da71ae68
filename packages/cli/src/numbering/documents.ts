import type { DocumentNumber } from '@tranca/client'
import { DOCUMENT_SIZE, documentsMax } from '@tranca/client/internal'
import { printable } from '@tranca/tool'
import type { Context } from '../context.ts'
import { usage } from '../errors.ts'
import { QueryFile } from './query-files.ts'

/** A query in a pipe begins with this process. The time of a file is that of the query's end. */
const PIPE_GRACE_MS = 5_000
const FILE_GRACE_MS = 60_000
/** The system takes the time of a file from a coarse clock. */
const FILE_TIME_SLACK_MS = 100
/** The limit is announced when the rows reach this share of it. */
const ANNOUNCED_SHARE = 0.1

const columns = {
  titles: {
    number:
      /^(?:number|numero|num|nro?\.?|n[º°]|serial_no|(?:invoice|document|doc)[ _](?:number|no)|numero[ _](?:d[ao][ _])?(?:nota|nf|documento)|[a-z][a-z0-9]{1,2}_(?:num|doc))$/,
    company: /^(?:cod\.?[ _]?)?(?:company|empresa)(?:_id)?$/,
    branch: /^(?:cod\.?[ _]?|[a-z][a-z0-9]{1,2}_)?(?:branch|filial)(?:_id)?$/,
    period: /^(?:period|periodo|year|ano)$/,
    series:
      /^(?:(?:invoice|document|doc|[a-z][a-z0-9]{1,2})[ _])?series?(?:[ _](?:d[ao][ _])?(?:nota|nfe?|documento))?$/,
  },
  main: 'number',
  mainTitle: 'number',
  otherMainTitles: /^[a-z][a-z0-9]{1,2}_(?:cod|codigo|nfiscal)$/,
  wholeTitles: ['number', 'numero', 'company', 'empresa', 'branch', 'filial', 'period', 'series'],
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
  readonly #files: readonly QueryFile<keyof typeof columns.titles>[]

  /** @param files none: standard input */
  constructor(context: Context, files: readonly string[]) {
    this.#context = context
    this.#files = (files.length === 0 ? [undefined] : files).map(
      (file) => new QueryFile<keyof typeof columns.titles>(context, columns, file),
    )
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
    const max = documentsMax()
    let isAnnounced = false
    for (const file of this.#files) {
      const { output } = file
      this.label = file.label
      for await (const rows of file.read()) {
        if (!isAnnounced && this.rows + output.rows >= max * ANNOUNCED_SHARE) {
          out.warn('reconcile.large', { max, megabytes: Math.round((max * DOCUMENT_SIZE) / 1e6) })
          isAnnounced = true
        }
        for (const row of rows) yield row as DocumentNumber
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
