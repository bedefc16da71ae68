import { excerpt } from '../documents/choice.ts'
import type { RowState } from '../documents/row-state.ts'
import { plainTitle } from '../read-table.ts'
import type { Groups } from './groups.ts'
import { Items } from './items.ts'
import type { TableOptions } from './options.ts'
import {
  accessKeyPart,
  GROUPED,
  type GroupedRole,
  loose,
  modelOf,
  NUMBERINGS,
  type NumberingRole,
  type Places,
} from './roles.ts'
import { showsContingency } from './status.ts'
import type { StatusWords } from './status-words.ts'
import { refusal, say } from './texts.ts'
import { ColumnWatch } from './watch.ts'

type Field = 'company' | 'branch' | 'period' | 'series' | 'sequence'

/**
 * A document number that was read from a file, with its company, branch and so on. A field that the file lacks is
 * absent.
 */
export type DocumentRow = Readonly<Partial<Record<Field, string>>> & {
  readonly line: number
  readonly number: string
  /** The state of the number at the tax authority. If it is absent, the number counts as used by a document. */
  readonly taxState?: RowState
  /** The authority's protocol number for a `voided` number. */
  readonly taxProtocol?: string
}
type Row = { -readonly [Name in keyof DocumentRow]: DocumentRow[Name] }

/** A row of a table, with a function that returns the value of each column. */
export interface Cells {
  readonly line: number
  cellAt(at: number): string
}

/** How the rows of a table are read. */
export interface Reading {
  readonly titles: readonly string[]
  readonly places: Places
  /** The positions of the columns that are not read, and that nobody has called irrelevant. */
  readonly watched: readonly number[]
  /** The company and branch codes of the cluster's counters. */
  readonly codes: ReadonlySet<string>
  readonly groups: Groups
  readonly words: StatusWords
  /** The series, model and issuer to keep. Rows of another one are left out. */
  readonly wanted: Readonly<Partial<Record<NumberingRole, string | undefined>>>
  /**
   * True while the table's first rows are only examined to choose its columns. Unknown status words and mixed series
   * then raise no question or error.
   */
  readonly isTrial: boolean
}

/**
 * Matches a code that is followed by a name, such as `0101 - MATRIZ`. A short text such as `01-SP` does not match,
 * because all of it may be the code.
 */
const NAMED_CODE = /^(?=[a-z]*\d)([a-z\d]{1,12})(?:\s+[-–]\s+\p{L}|[-–]\p{L}{4})/iu
const PROTOCOL = /^\d{15,17}$/
const COUNTERS_MAX = 100_000
const MIXED_MAX = 50

/** Turns the rows of a table into documents, once its columns are chosen. */
export class DocumentRows {
  readonly watch: ColumnWatch
  /** How many rows have the wanted series, model and issuer. */
  kept = 0
  /** How many rows were left out because they have another series, model or issuer. */
  readonly leftOut: Record<NumberingRole, number> = { series: 0, model: 0, issuer: 0 }
  /**
   * The different series, models or issuers that the first rows have within one counter. Each normalized code maps to
   * one of its cells.
   */
  readonly mixtures = new Map<NumberingRole, Map<string, string>>()
  readonly #reading: Reading
  readonly #options: TableOptions
  readonly #grouped: readonly GroupedRole[]
  readonly #numberings: readonly NumberingRole[]
  readonly #items = new Items()
  /**
   * The company, branch, series, model and issuer of the current row. A value stays while empty cells mean "as above".
   */
  readonly #values: Partial<Record<GroupedRole, string>> = {}
  /** The series, model and issuer of the first document of each counter. */
  readonly #firsts = new Map<string, Partial<Record<GroupedRole, string>>>()
  #last: { readonly row: Row; readonly counter: string } | undefined

  constructor(reading: Reading, options: TableOptions) {
    this.watch = new ColumnWatch(reading.watched)
    this.#reading = reading
    this.#options = options
    this.#grouped = GROUPED.filter((role) => reading.places[role] !== undefined)
    this.#numberings = NUMBERINGS.filter((role) => reading.places[role] !== undefined)
  }

  /** Converts rows of the table into documents. @throws SentenceError */
  async from(rows: readonly Cells[]): Promise<DocumentRow[]> {
    const { titles, places, groups, words, isTrial } = this.#reading
    const { status, protocol } = places
    const documents: DocumentRow[] = []
    for (const cells of rows) {
      const row: Row = { line: cells.line, number: cells.cellAt(places.number) }
      for (const role of this.#grouped) {
        const cell = cells.cellAt(places[role]!)
        if (cell !== '') this.#values[role] = this.#codeIn(role, cell)
        else if (row.number !== '') {
          const meaning = groups.known(role) ?? (await groups.ask(role, row.line))
          this.#values[role] = meaning === 'above' ? (this.#values[role] ?? '') : ''
        }
        if (role !== 'model' && role !== 'issuer') row[role] = this.#values[role] ?? ''
      }
      if (places.period !== undefined) row.period = cells.cellAt(places.period)
      if (places.sequence !== undefined) row.sequence = cells.cellAt(places.sequence)
      const isCompared = this.#isSelected(row)
      if (row.number !== '' && !this.#keeps(row, cells, isCompared)) continue
      if (status !== undefined && row.number !== '') {
        const [word, title] = [cells.cellAt(status), titles[status]!]
        const state =
          words.known(word, title) ??
          (isCompared && !isTrial ? await words.learn(word, row.line, title) : undefined)
        if (state !== undefined && state !== 'document') row.taxState = state
        const isUnsent = state === 'rejected' || state === 'unanswered'
        if (isUnsent && titles.some((one, at) => showsContingency(plainTitle(one), cells.cellAt(at))))
          row.taxState = 'contingency'
        if (state === 'voided' && protocol !== undefined && PROTOCOL.test(cells.cellAt(protocol)))
          row.taxProtocol = cells.cellAt(protocol)
      }
      if (isCompared) this.watch.add(this.#counterOf(row), row.number, row.taxState === undefined, cells)
      documents.push(row)
    }
    return documents
  }

  /** Returns the code that a cell names, such as `0101` for `0101 - MATRIZ`, or the series in an access key. */
  #codeIn(role: GroupedRole, cell: string): string {
    if (role === 'company' || role === 'branch') {
      const isWhole = this.#reading.codes.has(cell) || this.#options[role] === cell
      return isWhole ? cell : (NAMED_CODE.exec(cell)?.[1] ?? cell)
    }
    const code = accessKeyPart(cell, role) ?? cell
    return role !== 'series' || this.#options.series === code ? code : (NAMED_CODE.exec(code)?.[1] ?? code)
  }

  /**
   * Returns false for a row to drop: one of another series, model or issuer than the wanted one, or a further item of a
   * document that was already read.
   */
  #keeps(row: Row, cells: Cells, isCompared: boolean): boolean {
    const { wanted, places } = this.#reading
    const values = this.#values
    const other = this.#numberings.find(
      (role) => wanted[role] !== undefined && !isSame(role, wanted[role], values[role]!),
    )
    if (other !== undefined) {
      this.leftOut[other] += 1
      return false
    }
    this.kept += 1
    const counter = this.#counterOf(row)
    if (isCompared && this.#numberings.length > 0) this.#checkUnmixed(counter, row.line)
    if (places.item === undefined) return true
    const document = [counter, row.period, values.series, values.model, values.issuer, row.number].join('\0')
    return this.#items.isFirst(document, cells.cellAt(places.item))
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

  #checkUnmixed(counter: string, line: number): void {
    const { places, titles, isTrial } = this.#reading
    const firsts = this.#firsts.get(counter)
    if (firsts === undefined) {
      if (this.#firsts.size < COUNTERS_MAX) this.#firsts.set(counter, { ...this.#values })
      return
    }
    for (const role of this.#numberings) {
      const [first, second] = [firsts[role]!, this.#values[role]!]
      // Each period may have a series of its own. The comparison checks that, because only it knows the periods.
      if (isSame(role, first, second) || (role === 'series' && places.period !== undefined)) continue
      if (!isTrial) {
        const title = excerpt(titles[places[role]!]!)
        const values = { line, title, first: excerpt(first), second: excerpt(second), role: say(role) }
        throw refusal('mixed', { ...values, flag: `--${optionOf(role)}`, none: `--${role}-column none` })
      }
      const found = this.mixtures.getOrInsert(role, new Map([[codeOf(role, first), first]]))
      if (found.size < MIXED_MAX) found.getOrInsert(codeOf(role, second), second)
    }
  }

  /**
   * Returns true if the row belongs to the sequence, company and branch that the options select. The comparison ignores
   * all other rows later, so they must not raise questions here.
   */
  #isSelected(row: Row): boolean {
    const { name, company, branch } = this.#options
    const fits = (asked: string | undefined, cell: string | undefined) =>
      asked === undefined || cell === undefined || asked === cell || loose(asked) === loose(cell)
    return fits(name, sequenceOf(row)) && fits(company, row.company) && fits(branch, row.branch)
  }
}

/** Returns the name of the option that selects one series, model or issuer. */
export const optionOf = (role: NumberingRole) => (role === 'issuer' ? 'cnpj' : role)

/** Returns the same text for all ways of writing one series, model or issuer. */
function codeOf(role: NumberingRole, cell: string): string {
  if (role === 'issuer') return loose(cell.replace(/[-./\s]/g, ''))
  return (role === 'model' ? modelOf(cell.trim()) : undefined) ?? loose(cell)
}

const isSame = (role: NumberingRole, one: string, other: string): boolean =>
  one === other || codeOf(role, one) === codeOf(role, other)

/**
 * Returns the name of the row's sequence. A value with only digits is ignored, because the ERP then uses the column
 * `sequence` for something else, such as the position of an item.
 */
const sequenceOf = ({ sequence }: Row): string | undefined =>
  /\D/.test(sequence ?? '') ? sequence : undefined
