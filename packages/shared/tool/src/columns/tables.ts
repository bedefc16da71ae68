import { choose, excerpt } from '../documents/choice.ts'
import { cellValue } from '../query-lines.ts'
import { QueryOutput, type QueryRow } from '../query-output.ts'
import { plainTitle } from '../read-table.ts'
import type { Sentence } from '../sentences.ts'
import type { HeadingValues } from './headings.ts'
import type { TableOptions } from './options.ts'
import { HINTS, REPORT_NUMBER, TITLES } from './roles.ts'
import type { Cells, DocumentRow } from './rows.ts'
import { StatusWords } from './status-words.ts'
import { Table } from './table.ts'
import { refusal } from './texts.ts'

/**
 * How many cells at the start of a table are examined to choose its columns. Their rows stay in memory until the choice
 * is made.
 */
const SAMPLE_CELLS = 200_000

type Output = QueryOutput<'number'>

/** Reads the tables of one run as documents. A person is asked once for all files that have the same titles. */
export class Tables {
  readonly words: StatusWords
  readonly #options: TableOptions
  readonly #byTitles = new Map<string, Table>()

  constructor(options: TableOptions) {
    this.#options = options
    this.words = new StatusWords(options)
  }

  get all(): Table[] {
    return [...this.#byTitles.values()]
  }

  /**
   * Yields the documents of one file in batches. The generator's return value has the file's parser (`output`), which
   * has counted the rows, and the choice of columns (`table`), which is undefined if the file has no rows.
   *
   * @throws SentenceError, FileError
   */
  async *read(
    chunks: AsyncIterable<Uint8Array>,
    label: string,
    isPipe: boolean,
  ): AsyncGenerator<readonly DocumentRow[], { output: Output; table: Table | undefined }> {
    const output = this.#output()
    let first: QueryRow<'number'>[] = []
    let opened: { table: Table; layout: CellLayout } | undefined
    for await (const rows of output.read(chunks, label, isPipe)) {
      first = first.concat(rows)
      if (opened === undefined && first.length * output.header.titles.length < SAMPLE_CELLS) continue
      opened ??= await this.#open(label, output, first)
      yield await opened.table.rows.from(opened.layout.cellsOf(first))
      first = []
    }
    if (first.length > 0) {
      opened = await this.#open(label, output, first)
      yield await opened.table.rows.from(opened.layout.cellsOf(first))
    }
    opened?.table.checkTotals(output.headings.totals)
    return { output, table: opened?.table }
  }

  /** Finishes all tables after the last file, and returns their warnings. @throws SentenceError */
  async close(): Promise<Sentence[]> {
    this.words.close()
    const warnings: Sentence[] = []
    for (const table of this.all) warnings.push(...(await table.close()))
    return warnings
  }

  #output(): Output {
    const { columns, column, ask, onChoice } = this.#options
    return new QueryOutput({
      titles: { number: TITLES.number },
      main: 'number',
      mainTitle: 'number',
      otherMainTitles: /^[a-z][a-z0-9]{1,2}_(?:cod|codigo|nfiscal)$/,
      wholeTitles: [
        'number',
        'numero',
        'company',
        'empresa',
        'branch',
        'filial',
        'period',
        'series',
        'sequence',
      ],
      isValue: (text) => /\d/.test(text) && !/^[a-z]\w*_[a-z]\w*$/i.test(text),
      report: {
        mainTitles: REPORT_NUMBER,
        chosenTitle: columns?.number ?? column,
        choose: async (titles) => {
          const title = await choose(ask, 'column', titles, excerpt)
          onChoice?.({ column: title })
          return title
        },
      },
    })
  }

  async #open(label: string, output: Output, first: readonly QueryRow<'number'>[]) {
    const layout = new CellLayout(output, first)
    const { line, titles, plain, mainAt } = output.header
    const all = [...titles, ...layout.labels]
    const key = JSON.stringify([all, mainAt])
    let table = this.#byTitles.get(key)
    if (table === undefined) {
      const rows = layout.cellsOf(first)
      const cells = all.map((_, at) => rows.map((row) => row.cellAt(at)))
      const sample = {
        line,
        titles: all,
        plain: [...plain, ...layout.labels.map(titleOf)],
        numberAt: mainAt,
        cells,
      }
      table = new Table(label, sample, this.#options)
      await table.open(rows, this.words)
      this.#byTitles.set(key, table)
    }
    return { table, layout }
  }
}

const titleOf = (label: string): string => plainTitle(label.slice(0, -1))

/**
 * Presents the group headings of a report, such as `Filial: 0101`, as extra columns to the right of the real ones. Only
 * labels that occur among the first rows get a column.
 */
class CellLayout {
  readonly labels: readonly string[]
  readonly width: number
  /**
   * The headings, such as `Filial: 0101`, that stand above a report's column titles. Such a heading applies to the
   * first group of rows only if its label (`Filial:`) appears again below the titles.
   */
  readonly above: HeadingValues
  #checked: HeadingValues | undefined

  constructor({ header, headings }: Output, first: readonly QueryRow<'number'>[]) {
    const all = new Set(first.map((row) => row.headings!))
    this.labels = [...new Set([...all].flatMap((values) => [...values.keys()]))]
    this.width = header.titles.length
    this.above = headings.above
  }

  /**
   * Wraps rows so that their group headings can be read as columns.
   *
   * @throws SentenceError if a heading that may change the result, such as a branch, first appears after the rows from
   *   which the columns were chosen
   */
  cellsOf(rows: readonly QueryRow<'number'>[]): Cells[] {
    return rows.map((row) => {
      if (row.headings !== this.#checked) this.#check(row)
      return new RowCells(row, this)
    })
  }

  #check({ headings, line }: QueryRow<'number'>): void {
    this.#checked = headings
    const patterns = [...Object.values(TITLES), ...Object.values(HINTS)]
    for (const label of headings!.keys())
      if (!this.labels.includes(label) && patterns.some((pattern) => pattern.test(titleOf(label))))
        throw refusal('lateHeading', { line, title: label })
  }
}

class RowCells implements Cells {
  readonly line: number
  readonly #row: QueryRow<'number'>
  readonly #layout: CellLayout

  constructor(row: QueryRow<'number'>, layout: CellLayout) {
    this.line = row.line
    this.#row = row
    this.#layout = layout
  }

  cellAt(at: number): string {
    const { width, labels, above } = this.#layout
    if (at < width) return cellValue(this.#row.cells![at]!)
    const label = labels[at - width]!
    return this.#row.headings!.get(label) ?? above.get(label) ?? ''
  }
}
