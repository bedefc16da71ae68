import { type TableOptions, uselessOptions } from './columns/options.ts'
import type { ColumnChoices, EmptyCells, TableColumns, WordState } from './columns/roles.ts'
import type { DocumentRow } from './columns/rows.ts'
import { Tables } from './columns/tables.ts'
import type { DocumentChoices } from './documents/choice.ts'
import type { FileReader } from './documents/file-reader.ts'
import { sniff } from './documents/format.ts'
import type { InvoiceGroup } from './documents/invoice-index.ts'
import type { Source } from './documents/source.ts'
import { refusal } from './documents/texts.ts'
import { asRefusal } from './documents/unexpected.ts'
import type { Sentence } from './sentences.ts'

const ROWS_EACH = 10_000

export type { DocumentRow }

/** A file, a folder, a pipe or an upload. */
export interface DocumentInput {
  readonly label: string
  readonly chunks: AsyncIterable<Uint8Array>
  /**
   * True if the input is the output of a program. A last line without a line end then means that the output broke off.
   */
  readonly isPipe: boolean
  /** The path, if the input is a folder or a regular file. An archive with a path need not fit into memory. */
  readonly path?: string | undefined
  /** Random access to an uploaded file, so that an uploaded archive need not fit into memory. */
  readonly source?: Source
  readonly isFolder?: boolean
}

export interface DocumentListOptions extends TableOptions {
  /** The current time, which decides whether an offline invoice is overdue. The default is the system's clock. */
  readonly nowMs?: number
}

/** An application's documents: tables, one for each database, or the XML files of invoices. The content tells the format. */
export class DocumentList {
  /** The name of the input file that is being read. */
  label = ''
  rows = 0
  /**
   * How many of the counted rows are empty or hold totals. The query may have returned them, or a spreadsheet may have
   * added them.
   */
  emptyRows = 0
  /** The file and line of the last row that looks like a row of totals. */
  totals: { readonly label: string; readonly line: number } | undefined
  /** True if every table ends with the footer or border that its query tool prints after the last row. */
  isComplete = true
  /**
   * True if all inputs are tables of text. False if some are invoice files or workbooks, whose rows no query has
   * counted.
   */
  isText = true
  isInvoices = false
  groups: readonly InvoiceGroup[] = []
  /** Notes for the user on which invoices were read, and what was left out. */
  readonly notes: Sentence[] = []
  /** Warnings about repeated numbers, and about options that had no effect. `read` fills this list. */
  readonly warnings: Sentence[] = []
  readonly files: number
  readonly #inputs: readonly DocumentInput[]
  readonly #options: DocumentListOptions
  readonly #tables: Tables
  readonly #chosen: DocumentChoices = {}
  #hasWorkbook = false
  #reader: FileReader | undefined

  constructor(inputs: readonly DocumentInput[], options: DocumentListOptions = {}) {
    this.files = inputs.length
    this.#inputs = inputs
    this.#options = { ...options, onChoice: (choices) => Object.assign(this.#chosen, choices) }
    this.#tables = new Tables(this.#options)
  }

  /**
   * Describes which columns were read from the files, and for what. Files with the same column titles share one entry.
   */
  get tables(): TableColumns[] {
    return this.#tables.all.map(({ columns }) => columns)
  }

  /** How many rows of tables were left out because they have another series, model or issuer than the chosen one. */
  get leftOut(): number {
    return this.#tables.all
      .flatMap(({ rows }) => Object.values(rows.leftOut))
      .reduce((sum, one) => sum + one, 0)
  }

  /**
   * True if the files may hold only part of the documents, such as one month. That applies to invoice files and
   * reports, while the output of a database query is assumed to be complete.
   */
  get mayBePart(): boolean {
    if (!this.isText) return true
    const isQuery = this.isComplete || this.#inputs.some(({ isPipe }) => isPipe)
    return !isQuery && this.tables.some(({ isPlain }) => !isPlain)
  }

  /**
   * The user's answers to the questions that `read` asked about the files, in the form of options. A later run with
   * these options need not ask again.
   */
  get answers(): DocumentChoices & {
    columns: ColumnChoices
    ignored: string[]
    emptyCells: EmptyCells | undefined
    statuses: Record<string, WordState>
  } {
    const { all, words } = this.#tables
    return {
      ...this.#chosen,
      columns: Object.assign({}, ...all.map(({ answers }) => answers)),
      ignored: [...new Set(all.flatMap(({ ignored }) => ignored))],
      emptyCells: all.find(({ emptyCells }) => emptyCells)?.emptyCells,
      statuses: Object.fromEntries(words.answers),
    }
  }

  /** @throws SentenceError, FileError */
  async *read(): AsyncGenerator<readonly DocumentRow[]> {
    let tables = 0
    for (const [at, input] of this.#inputs.entries()) {
      this.label = input.label
      try {
        if (input.isFolder) await (await this.#fileReader()).readFolder(input.path!)
        else if (yield* this.#readFile(input)) tables += 1
      } catch (error) {
        throw asRefusal(error)
      }
      this.label = input.label
      if (tables > 0 && tables <= at) throw this.#reader?.unreadRefusal() ?? refusal('mixed')
    }
    const unread = this.#reader?.unreadRefusal()
    if (unread !== undefined) throw unread
    this.isInvoices = tables < this.files
    this.warnings.push(
      ...uselessOptions(this.#options, { isInvoices: this.isInvoices, hasWorkbook: this.#hasWorkbook }),
      ...(await this.#tables.close()),
    )
    if (this.isInvoices) yield* this.#invoiceRows()
    this.notes.push(...(this.#reader?.notes ?? []))
  }

  /**
   * Reads one file, and returns true if it is a table. Only a table yields rows here, because the rows of invoices are
   * known only after the last file.
   */
  async *#readFile({
    label,
    chunks: stream,
    source,
    isPipe,
    path,
  }: DocumentInput): AsyncGenerator<readonly DocumentRow[], boolean> {
    const { format, chunks, close } = await sniff(stream, label)
    try {
      const table =
        format === 'other'
          ? chunks
          : await (await this.#fileReader()).readFile(label, format, path ?? source ?? chunks)
      if (table === undefined) return false
      this.#hasWorkbook ||= format !== 'other'
      const hasEnd = yield* this.#tableRows(table, label, isPipe)
      // A workbook never counts as complete: it has no footer with a count of rows, and a cell with an error reads like
      // an empty one.
      this.isComplete &&= hasEnd
      return true
    } finally {
      await close()
    }
  }

  /**
   * Loads the reader of archives, invoices and workbooks at its first use. The field `browser` of package.json keeps
   * its libraries out of the pages.
   */
  async #fileReader(): Promise<FileReader> {
    this.isText = false
    const { FileReader } = await import('./documents/file-reader.ts')
    this.#reader ??= new FileReader(this.#options, (label) => {
      this.label = label
    })
    return this.#reader
  }

  async *#tableRows(
    chunks: AsyncIterable<Uint8Array>,
    label: string,
    isPipe: boolean,
  ): AsyncGenerator<readonly DocumentRow[], boolean> {
    const { output, table } = yield* this.#tables.read(chunks, label, isPipe)
    if (output.rows === 0 && !output.isComplete) throw refusal('empty')
    // If the table has a column of sequence names, the query fills it in every row. So a spreadsheet has added the
    // empty rows.
    const added = table?.has('sequence') && !output.isComplete ? output.emptyRows : 0
    this.rows += output.rows - added
    this.emptyRows += output.emptyRows - added
    if (output.totalsLine !== undefined) this.totals = { label, line: output.totalsLine }
    return output.isComplete
  }

  async *#invoiceRows(): AsyncGenerator<readonly DocumentRow[]> {
    this.label = this.#inputs[0]!.label + (this.files > 1 ? ', ...' : '')
    const { chosen, groups, notes } = await this.#reader!.invoices.select(this.#options)
    this.groups = groups
    this.notes.push(...notes)
    for (const { files, numbers, invoices, counter } of chosen) {
      // `this.rows` is later compared with the count of invoices that the user expects. Add only invoices, and not
      // numbers that were voided at the tax authority, which could make up for missing invoices in that count.
      this.rows += invoices
      for (let at = 0; at < numbers.length; at += ROWS_EACH)
        yield numbers.slice(at, at + ROWS_EACH).map((one) => ({
          taxState: one.state,
          ...(one.protocol !== undefined && { taxProtocol: one.protocol }),
          line: 0,
          number: String(one.number),
          series: String(files.series),
          ...counter,
        }))
    }
  }
}
