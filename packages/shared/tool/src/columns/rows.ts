import { excerpt } from '../documents/choice.ts'
import type { RowState } from '../documents/row-state.ts'
import { type Sentence, SentenceError } from '../sentences.ts'
import { Items } from './items.ts'
import type { TableOptions } from './options.ts'
import { modelOf, type Places } from './roles.ts'
import type { StatusWords } from './status-words.ts'
import { say } from './texts.ts'
import { ColumnWatch } from './watch.ts'

const FIELDS = ['company', 'branch', 'period', 'series', 'sequence'] as const

/**
 * A document number that was read from a file, with its company, branch and so on. A field that the file lacks is
 * absent.
 */
export type DocumentRow = Readonly<Partial<Record<(typeof FIELDS)[number], string>>> & {
  readonly line: number
  readonly number: string
  /** The state of the number at the tax authority. If it is absent, the number counts as used by a document. */
  readonly taxState?: RowState
  /** The authority's protocol number for a `voided` number. */
  readonly taxProtocol?: string
  /**
   * True if the row's status column has an unknown word that the user has not explained. The row's number is then
   * assumed to be used by a document.
   */
  readonly isStateGuessed?: true
}
type Row = { -readonly [Field in keyof DocumentRow]: DocumentRow[Field] }

/** A row of a table, with a function that returns the value of each column. */
export interface Cells {
  readonly line: number
  cellAt(at: number): string
}

/**
 * Matches a code that is followed by a name, such as `0101 - MATRIZ`. A short text such as `01-SP` does not match,
 * because all of it may be the code.
 */
const NAMED_CODE = /^(?=[a-z]*\d)([a-z\d]{1,12})(?:\s+[-–]\s+\p{L}|[-–]\p{L}{4})/iu
const PROTOCOL = /^\d{15,17}$/
const COUNTERS_MAX = 100_000

/** Turns the rows of a table into documents, once its columns are chosen. */
export class DocumentRows {
  readonly watch: ColumnWatch
  /**
   * How many rows have the fiscal model (such as 55 for NF-e) that the option `model` selects, and how many have
   * another one.
   */
  readonly counts = { ofModel: 0, ofOtherModels: 0 }
  /** The warning about the first counter that has documents of two fiscal models, such as NF-e and NFC-e. */
  mixedModels: Sentence | undefined
  readonly #titles: readonly string[]
  readonly #places: Places
  readonly #fields: readonly (readonly [(typeof FIELDS)[number], number])[]
  readonly #options: TableOptions
  readonly #words: StatusWords | undefined
  readonly #items = new Items()
  /** The fiscal model (such as 55 for NF-e) of the first document that was read for each counter. */
  readonly #models = new Map<string, string>()
  #last: { readonly row: Row; readonly counter: string } | undefined
  #knownCodes: ReadonlySet<string> | undefined

  /**
   * @param words interprets the status column. It is undefined for a trial read of the first rows, which only collects
   *   statistics about the columns, and neither asks questions nor refuses the file.
   */
  constructor(
    { titles, plain }: { readonly titles: readonly string[]; readonly plain: readonly string[] },
    places: Places,
    options: TableOptions,
    words?: StatusWords,
  ) {
    this.watch = new ColumnWatch(plain, places)
    this.#titles = titles
    this.#places = places
    this.#fields = FIELDS.flatMap((field) => (places[field] === undefined ? [] : [[field, places[field]]]))
    this.#options = options
    this.#words = words
  }

  /** Converts rows of the table into documents. @throws SentenceError */
  async from(rows: readonly Cells[]): Promise<DocumentRow[]> {
    const { number, status, protocol } = this.#places
    const documents: DocumentRow[] = []
    for (const cells of rows) {
      const row: Row = { line: cells.line, number: cells.cellAt(number) }
      for (const [field, at] of this.#fields) {
        const cell = cells.cellAt(at)
        const code = field === 'period' || field === 'sequence' ? undefined : NAMED_CODE.exec(cell)?.[1]
        if (code !== undefined) this.#knownCodes ??= (await this.#options.knownCodes?.()) ?? new Set()
        const isWhole =
          code === undefined || this.#knownCodes!.has(cell) || this.#options[field as 'branch'] === cell
        row[field] = isWhole ? cell : code
      }
      const isCompared = row.number !== '' && this.#isSelected(row)
      if (row.number !== '' && !this.#keeps(row, cells, isCompared)) continue
      if (status !== undefined && this.#words !== undefined && row.number !== '') {
        const word = cells.cellAt(status)
        const state =
          this.#words.known(word) ??
          (isCompared ? await this.#words.learn(word, row.line, excerpt(this.#titles[status]!)) : 'document')
        if (state === undefined) row.isStateGuessed = true
        else if (state !== 'document') row.taxState = state
        if (state === 'voided' && protocol !== undefined && PROTOCOL.test(cells.cellAt(protocol)))
          row.taxProtocol = cells.cellAt(protocol)
      }
      documents.push(row)
    }
    return documents
  }

  /**
   * Returns false for a row to drop: one with another fiscal model than the selected one, or a further item of a
   * document that was already read.
   */
  #keeps(row: Row, cells: Cells, isCompared: boolean): boolean {
    const { model: modelAt, item } = this.#places
    const { model: asked } = this.#options
    const model = modelAt === undefined ? '' : modelIn(cells.cellAt(modelAt))
    if (modelAt !== undefined && asked !== undefined) {
      const isAsked = model === modelIn(asked.trim())
      this.counts[isAsked ? 'ofModel' : 'ofOtherModels'] += 1
      if (!isAsked) return false
    }
    const counter = this.#counterOf(row)
    if (isCompared && model !== '' && this.#words !== undefined) this.#checkModel(counter, model, row.line)
    if (item !== undefined) {
      const document = [counter, row.period, row.series, model, row.number].join('\0')
      if (!this.#items.isFirst(document, cells.cellAt(item))) return false
    }
    if (isCompared) this.watch.add(counter, row.number, (at) => cells.cellAt(at))
    return true
  }

  /**
   * Returns the map key of the row's counter (sequence, company and branch). Consecutive rows of one counter share one
   * string, because a map looks up a newly built string more slowly.
   */
  #counterOf(row: Row): string {
    const last = this.#last?.row
    if (
      last === undefined ||
      row.sequence !== last.sequence ||
      row.company !== last.company ||
      row.branch !== last.branch
    )
      this.#last = { row, counter: `${sequenceOf(row)}\0${row.company}\0${row.branch}` }
    return this.#last!.counter
  }

  #checkModel(counter: string, model: string, line: number): void {
    const first = this.#models.get(counter)
    if (first === undefined && this.#models.size < COUNTERS_MAX) this.#models.set(counter, model)
    if (first === undefined || first === model) return
    this.mixedModels ??= say('models', { line, first: excerpt(first), second: excerpt(model) })
    if (this.#options.isChanging) throw new SentenceError(this.mixedModels)
  }

  /**
   * Returns true if the row belongs to the sequence, company, branch and series that the options select. The comparison
   * ignores all other rows later, so they must not raise questions here.
   */
  #isSelected(row: Row): boolean {
    const { name, company, branch, series } = this.#options
    const fits = (asked: string | undefined, cell: string | undefined) =>
      asked === undefined || cell === undefined || asked === cell || loose(asked) === loose(cell)
    return (
      fits(name, sequenceOf(row)) &&
      fits(company, row.company) &&
      fits(branch, row.branch) &&
      fits(series, row.series)
    )
  }
}

/**
 * Normalizes a code by removing the differences that a spreadsheet may introduce: leading zeros, a trailing `.0`, and
 * case.
 */
const loose = (code: string): string =>
  code
    .trim()
    .replace(/[.,]0+$/, '')
    .replace(/^0+(?=.)/, '')
    .toLowerCase()

const modelIn = (cell: string): string => modelOf(cell) ?? loose(cell)

/**
 * Returns the name of the row's sequence. A value with only digits is ignored, because the ERP then uses the column
 * `sequence` for something else, such as the position of an item.
 */
const sequenceOf = ({ sequence }: Row): string | undefined =>
  /\D/.test(sequence ?? '') ? sequence : undefined
