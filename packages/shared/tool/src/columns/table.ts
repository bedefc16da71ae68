import { choose, excerpt } from '../documents/choice.ts'
import { plainTitle } from '../read-table.ts'
import { type Sentence, SentenceError } from '../sentences.ts'
import { placesIn, type Sample } from './detect.ts'
import type { TableOptions } from './options.ts'
import {
  type ColumnChoices,
  type ColumnDoubt,
  type Places,
  ROLES,
  type Role,
  type TableColumns,
  TITLES,
} from './roles.ts'
import { type Cells, DocumentRows } from './rows.ts'
import type { StatusWords } from './status-words.ts'
import { flagOf, refusal, say } from './texts.ts'

const EXAMPLES_MAX = 3

/**
 * Chooses which columns to read from all files that have the same column titles, and asks a person about unclear
 * columns.
 */
export class Table {
  /** The columns that a person has chosen during this run. */
  answers: ColumnChoices = {}
  /** The converter from the table's rows to documents. `open` sets it. */
  rows!: DocumentRows
  #places!: Places
  readonly #label: string
  readonly #sample: Omit<Sample, 'cells'>
  #examples: readonly (readonly string[])[] = []
  readonly #options: TableOptions
  /** The titles of the unused columns that a person has said to be irrelevant. */
  readonly #ignored = new Set<string>()

  constructor(label: string, sample: Omit<Sample, 'cells'>, options: TableOptions) {
    this.#label = label
    this.#sample = sample
    this.#options = options
  }

  get unused(): string[] {
    const used = Object.values(this.#places)
    return this.#sample.titles.filter((title, at) => title !== '' && !used.includes(at))
  }

  /**
   * A message about the first problem that the user must resolve before this table may change the cluster's data: a
   * column whose meaning is unclear, or mixed document types (such as NF-e and NFC-e) in one numbering.
   */
  get openDoubt(): Sentence | undefined {
    const doubt = this.#doubts().find(({ needsAnswer }) => needsAnswer)
    return doubt === undefined ? this.rows.mixedModels : this.#advice(doubt)
  }

  has(column: keyof Places): boolean {
    return this.#places[column] !== undefined
  }

  get columns(): TableColumns {
    const { titles, plain } = this.#sample
    const roles = ROLES.filter((role) => this.has(role))
    const titleOf = (role: Role) => titles[this.#places[role]!] ?? ''
    const taken = roles.map((role) => say('taken', { role: say(role), title: excerpt(titleOf(role)) }))
    const absent = ROLES.filter((role) => role !== 'item' && !this.has(role)).map((role) => say(role))
    const hasQueryTitles = roles.every(
      (role) => role in TITLES && TITLES[role as 'number'].test(plain[this.#places[role]!]!),
    )
    return {
      label: this.#label,
      titles,
      examples: this.#examples,
      taken: Object.fromEntries(roles.map((role) => [role, titleOf(role)])),
      doubts: this.#doubts(),
      isPlain: titles.length === 1 || (hasQueryTitles && this.unused.length === 0),
      summary: absent.length === 0 ? say('fullSummary', { taken }) : say('summary', { taken, absent }),
    }
  }

  /** Chooses which columns to read, by examining the first rows of the table. @throws SentenceError */
  async open(first: readonly Cells[], words: StatusWords): Promise<void> {
    const cells = this.#sample.titles.map((_, at) => first.map((row) => row.cellAt(at)))
    this.#examples = cells.map((all) => [...new Set(all)].filter(Boolean).slice(0, EXAMPLES_MAX).map(excerpt))
    for (;;) {
      this.#places = await placesIn(
        { ...this.#sample, cells },
        this.#chosen(),
        this.#options,
        (role, candidates) => this.#pick(role, candidates),
      )
      this.rows = new DocumentRows(this.#sample, this.#places, this.#options)
      await this.rows.from(first)
      const changes = (await this.#options.review?.(this.columns)) ?? (await this.#askNext())
      if (changes === undefined) break
      // If the person gives a column a new role, such as branch instead of company, the column loses its previous role.
      const moved = ROLES.filter((role) => {
        const title = this.#chosen()[role]
        return role !== 'number' && title && Object.values(changes).includes(title)
      })
      this.answers = { ...this.answers, ...Object.fromEntries(moved.map((role) => [role, ''])), ...changes }
    }
    this.rows = new DocumentRows(this.#sample, this.#places, this.#options, words)
  }

  /**
   * Finishes the table after its last row, and returns its warnings. It first asks the user about unused columns that,
   * judged by all rows, may hold data such as the series or the status.
   *
   * @throws SentenceError
   */
  async close(): Promise<Sentence[]> {
    const { model, statuses = {} } = this.#options
    const { counts, watch, mixedModels } = this.rows
    if (counts.ofModel === 0 && counts.ofOtherModels > 0)
      throw refusal('noneOfModel', { model: excerpt(model!), title: excerpt(this.columns.taken.model!) })
    for (let changes = await this.#askDoubt(); changes !== undefined; changes = await this.#askDoubt()) {
      const role = ROLES.find((one) => changes[one] && changes[one] !== this.columns.taken[one])
      if (role !== undefined) throw refusal('late', { title: excerpt(changes[role]!), flag: flagOf(role) })
      this.answers = { ...this.answers, ...changes }
    }
    const file = this.#label
    const warnings = this.#doubts().map((doubt) => this.#advice(doubt))
    if (mixedModels !== undefined) warnings.push(mixedModels)
    if (watch.hasItems && this.#isOpen('item') && this.unused.length > 0) warnings.push(say('repeats'))
    if (model !== undefined && !this.has('model'))
      warnings.push(say('noColumn', { flag: '--model', file, role: say('model') }))
    if (Object.keys(statuses).length > 0 && !this.has('status'))
      warnings.push(say('noColumn', { flag: '--status', file, role: say('status') }))
    const number = this.#options.columns?.number ?? this.#options.column
    const [only, second] = this.#sample.titles
    if (number !== undefined && second === undefined && plainTitle(number) !== plainTitle(only!))
      warnings.push(say('oneColumn', { flag: flagOf('number'), file }))
    return warnings
  }

  /**
   * Returns the title of the column to read for each role (series, status and so on), from the options and the user's
   * answers. The option `columns.number` is left out, because the file's parser has already used it to find the column
   * of document numbers.
   */
  #chosen(): ColumnChoices {
    return { ...this.#options.columns, number: undefined, ...this.answers }
  }

  #isOpen(role: Role): boolean {
    const { columns, column } = this.#options
    if (role === 'number') return (this.answers.number ?? columns?.number ?? column) === undefined
    return !this.has(role) && this.#chosen()[role] === undefined
  }

  #doubts(): ColumnDoubt[] {
    return this.rows.watch
      .suspicions((role) => this.#isOpen(role))
      .map(({ role, at, values, needsAnswer }) => {
        const title = this.#sample.titles[at]!
        const text = say('mayBe', { title: excerpt(title), role: say(role), values: values.map(excerpt) })
        return { role, title, needsAnswer, text }
      })
      .filter(({ title }) => !this.#ignored.has(title))
  }

  #advice({ role, title, text }: ColumnDoubt): Sentence {
    const other = role === 'number' ? excerpt(this.#sample.titles[this.#places.number]!) : 'none'
    return say('sayIt', { text, flag: flagOf(role), title: excerpt(title), other })
  }

  /**
   * Asks a person which of several columns has a role, such as the series. Returns its position, or undefined without
   * an answer.
   */
  async #pick(role: Role, candidates: readonly number[]): Promise<number | undefined> {
    const { titles } = this.#sample
    const offered = candidates.map((at) =>
      say('offered', { title: excerpt(titles[at]!), values: this.#examples[at] }),
    )
    const at = candidates[(await this.#options.ask?.(say('which', { role: say(role) }), offered)) ?? -1]
    if (at !== undefined) this.answers = { ...this.answers, [role]: titles[at] }
    return at
  }

  /**
   * Asks a person the next open question about the columns, and returns the chosen columns. Returns undefined if no
   * question is left.
   */
  async #askNext(): Promise<ColumnChoices | undefined> {
    const { ask, series } = this.#options
    if (series === undefined || !this.#isOpen('series') || this.unused.length === 0) return this.#askDoubt()
    const question = { text: say('which', { role: say('series') }), flags: flagOf('series') }
    return { series: await choose(ask, question, this.unused, excerpt) }
  }

  async #askDoubt(): Promise<ColumnChoices | undefined> {
    const doubts = this.#options.isChanging ? this.#doubts().filter(({ needsAnswer }) => needsAnswer) : []
    const [doubt] = doubts
    if (doubt === undefined) return undefined
    const { role, text } = doubt
    const title = excerpt(doubt.title)
    const answer = await this.#options.ask?.(text, [
      say('use', { title, role: say(role) }),
      say('ignore', { title }),
    ])
    if (answer === 0) return { [role]: doubt.title }
    if (answer !== 1) throw new SentenceError(this.#advice(doubt))
    this.#ignored.add(doubt.title)
    if (doubts.some((other) => other !== doubt && other.role === role)) return {}
    return { [role]: this.columns.taken[role] ?? '' }
  }
}
