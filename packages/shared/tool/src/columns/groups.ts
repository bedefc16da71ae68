import { excerpt } from '../documents/choice.ts'
import type { TableOptions } from './options.ts'
import { EMPTY_CELLS, type EmptyCells, GROUPED, type GroupedRole, type Places } from './roles.ts'
import type { Cells } from './rows.ts'
import { refusal, say } from './texts.ts'

/**
 * Decides what an empty cell means in a column of companies, branches, series, models or issuers. Many reports print
 * such a value only in the first row of its group, or in merged cells. In other tables, the row really has none.
 */
export class Groups {
  /** The meaning of empty cells, if a person has given it during this run. */
  answer: EmptyCells | undefined
  readonly #titles: readonly string[]
  readonly #places: Places
  readonly #options: TableOptions
  readonly #meanings = new Map<GroupedRole, EmptyCells>()

  /**
   * @param first the first rows of the table
   * @param isQuery true if the titles are those of an SQL query, whose empty cells are usually real
   * @param mayBeEmpty returns true if a document may really lack the role's value
   */
  constructor(
    {
      titles,
      places,
      first,
      isQuery,
    }: { titles: readonly string[]; places: Places; first: readonly Cells[]; isQuery: boolean },
    mayBeEmpty: (role: GroupedRole) => boolean,
    options: TableOptions,
  ) {
    this.#titles = titles
    this.#places = places
    this.#options = options
    const roles = GROUPED.filter((role) => places[role] !== undefined)
    const rows = first.filter((row) =>
      ['number' as const, ...roles].some((role) => row.cellAt(places[role]!) !== ''),
    )
    const columns = roles.map((role) => rows.map((row) => row.cellAt(places[role]!)))
    const beginnings = columns.map(beginningsOf)
    for (const [at, role] of roles.entries()) {
      const cells = columns[at]!
      // A report that prints a value only in the first row of its group may still print the same value again, if
      // another column begins a new group in that row.
      const isGrouped =
        beginnings[at]!.has(0) &&
        cells.includes('') &&
        cells.every((cell, row) => cell === '' || beginnings.some((some) => some.has(row)))
      if (places.sequence !== undefined || cells.every((cell) => cell === ''))
        this.#meanings.set(role, 'empty')
      else if (isGrouped ? !mayBeEmpty(role) : isQuery)
        this.#meanings.set(role, isGrouped ? 'above' : 'empty')
    }
  }

  /** Returns what an empty cell of the role's column means, if that is known without a question. */
  known(role: GroupedRole): EmptyCells | undefined {
    return this.#options.emptyCells ?? this.answer ?? this.#meanings.get(role)
  }

  /** Asks about the first empty cell among these rows whose meaning is unknown. @throws SentenceError */
  async askAbout(rows: readonly Cells[]): Promise<void> {
    for (const role of GROUPED) {
      const at = this.#places[role]
      const isEmpty = (row: Cells) => row.cellAt(at!) === '' && row.cellAt(this.#places.number) !== ''
      const row = at === undefined || this.known(role) !== undefined ? undefined : rows.find(isEmpty)
      if (row !== undefined) await this.ask(role, row.line)
    }
  }

  /** Asks a person what the empty cells mean. @throws SentenceError if the person gives no answer */
  async ask(role: GroupedRole, line: number): Promise<EmptyCells> {
    const text = say('emptyCell', { line, title: excerpt(this.#titles[this.#places[role]!]!) })
    const meanings = EMPTY_CELLS.map((meaning) => say(meaning, { role: say(role) }))
    this.answer = EMPTY_CELLS[(await this.#options.ask?.(say('wordQuestion', { text }), meanings)) ?? -1]
    if (this.answer === undefined) throw refusal('emptyAdvice', { text, role: say(role) })
    return this.answer
  }
}

/** Returns the positions of the cells whose value differs from the last value that is printed above them. */
function beginningsOf(cells: readonly string[]): Set<number> {
  const rows = new Set<number>()
  let above = ''
  for (const [row, cell] of cells.entries()) {
    if (cell !== '' && cell !== above) rows.add(row)
    above = cell || above
  }
  return rows
}
