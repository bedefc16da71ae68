import { formatTable, printable } from '@tranca/tool'
import { foldFor, terminalWidth } from '@tranca/tool/internal/fold'
import { fitTable } from '@tranca/tool/internal/table'
import { shellWord } from '@tranca/tool/sentences'
import { type Cell, type ColumnName, columnsOf, NO_VALUE } from './columns.ts'
import type { Io } from './io.ts'
import type { TextKey, Texts, TextValues } from './texts/index.ts'

export type { ColumnName }

export const outputForms = ['table', 'json'] as const
export type OutputForm = (typeof outputForms)[number]

interface TableOptions {
  /** The columns that a narrow terminal may leave out of this table, besides the usual ones. */
  readonly minor?: readonly ColumnName[]
  /**
   * If a narrow terminal leaves out columns, a hint says to add `-n NAMESPACE | more` to see them all. This is the
   * namespace in that hint. It is needed because a command whose output is piped lists only one namespace.
   */
  readonly namespace?: string | undefined
}

/**
 * Data goes to stdout, as a table or as JSON. Messages for people go to stderr, and are silent with `json`. Lines, tables
 * and messages are fitted to the width of their stream if that stream is a terminal.
 */
export class Output {
  readonly form: OutputForm
  readonly #io: Io
  readonly #texts: Texts
  #isEmptyExplained = false

  constructor(io: Io, texts: Texts, form: OutputForm) {
    this.#io = io
    this.#texts = texts
    this.form = form
  }

  /** True if a person reads the data: it goes to a terminal, and is not JSON. */
  get isForPerson(): boolean {
    return this.form === 'table' && this.#io.stdout.isTTY === true
  }

  /** Prints `data` as JSON with `-o json`. Otherwise it calls `show`, which prints the same data for people. */
  data(data: unknown, show: () => void): void {
    if (this.form === 'json') this.#io.stdout.write(`${JSON.stringify(data, jsonValue, 2)}\n`)
    else show()
  }

  /** Prints `data` as one line of JSON, for commands that stream their output. */
  jsonLine(data: unknown): void {
    this.#io.stdout.write(`${JSON.stringify(data, jsonValue)}\n`)
  }

  line(text: string): void {
    this.text(printable(text))
  }

  /** Prints a text from the catalog, which may have several lines. */
  text(text: string): void {
    this.#io.stdout.write(`${foldFor(this.#io.stdout, text)}\n`)
  }

  /** Prints the text unchanged, also at a terminal: for keys, files and other data that people copy. */
  raw(text: string): void {
    this.#io.stdout.write(text)
  }

  table(
    names: readonly ColumnName[],
    rows: readonly (readonly Cell[])[],
    { minor = [], namespace }: TableOptions = {},
  ): void {
    if (rows.length === 0) {
      if (!this.#isEmptyExplained) this.say('say.none')
      return
    }
    const cells = rows.map((row) =>
      row.map((cell) => (cell === undefined || cell === '' ? NO_VALUE : printable(String(cell)))),
    )
    const columns = columnsOf(this.#texts, names, cells, minor)
    const width = terminalWidth(this.#io.stdout)
    if (width === undefined) {
      this.raw(formatTable(columns, cells))
      return
    }
    const { text, leftOut } = fitTable(columns, cells, width)
    this.raw(text)
    if (leftOut.length === 0) return
    this.line(this.#texts.get('say.columnsLeftOut', { titles: leftOut.join(', ') }))
    const option = namespace === undefined ? '' : `-n ${shellWord(namespace)} `
    this.line(this.#texts.get('say.allColumns', { words: `${option}| more` }))
  }

  say(key: TextKey, values?: TextValues): void {
    if (this.form === 'json') return
    this.warn(key, values)
  }

  /** Says why a list is empty. An empty table then no longer prints its usual message. */
  sayEmpty(key: TextKey, values: TextValues): void {
    this.#isEmptyExplained = true
    this.say(key, values)
  }

  /** Prints a message on stderr, even with `-o json`. */
  warn(key: TextKey, values?: TextValues): void {
    this.#io.stderr.write(`${foldFor(this.#io.stderr, this.#texts.get(key, values))}\n`)
  }

  /** Translates a word from the cluster, such as a role. An unknown word is returned unchanged. */
  word(word: string): string {
    return this.#texts.find(`word.${word}`) ?? word
  }

  yesNo(value: boolean): string {
    return this.#texts.get(value ? 'word.yes' : 'word.no')
  }
}

function jsonValue(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return String(value)
  if (value instanceof Uint8Array) return Buffer.from(value).toString('hex')
  if (value instanceof Error) return { code: (value as { code?: unknown }).code, message: value.message }
  return value
}
