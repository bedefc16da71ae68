import { choose, excerpt } from '../documents/choice.ts'
import { plainTitle } from '../read-table.ts'
import type { Sentence } from '../sentences.ts'
import { placesIn, rivalsOfNumber, type Sample } from './detect.ts'
import { doubtAbout, type RoleState, type Surroundings } from './doubts.ts'
import { Groups } from './groups.ts'
import type { KnownCounter, TableOptions } from './options.ts'
import { askAboutDoubts, askForColumn, doubtRefusal } from './questions.ts'
import {
  type ColumnAnswer,
  type ColumnChoices,
  type ColumnDoubt,
  type EmptyCells,
  type GroupedRole,
  HINTS,
  isQueryTitle,
  loose,
  NUMBERINGS,
  type NumberingRole,
  type Places,
  ROLES,
  type Role,
  type TableColumns,
} from './roles.ts'
import { type Cells, DocumentRows, optionOf, type Reading } from './rows.ts'
import type { StatusWords } from './status-words.ts'
import { flagOf, refusal, say } from './texts.ts'

const EXAMPLES_MAX = 3
const DOUBT_EXAMPLES_MAX = 5

/**
 * Chooses which columns to read from all files that have the same column titles, and asks a person about unclear
 * columns.
 */
export class Table {
  /** The columns that a person has chosen during this run. */
  answers: ColumnChoices = {}
  /** The titles of the columns that a person has called irrelevant during this run. */
  readonly ignored: string[] = []
  /** The converter from the table's rows to documents. `open` sets it. */
  rows!: DocumentRows
  #reading!: Reading
  readonly #label: string
  readonly #sample: Sample
  readonly #options: TableOptions
  readonly #examples: readonly (readonly string[])[]
  readonly #isQuery: boolean
  readonly #wanted: Partial<Record<NumberingRole, string | undefined>>
  #counters: readonly KnownCounter[] = []

  constructor(label: string, sample: Sample, options: TableOptions) {
    this.#label = label
    this.#sample = sample
    this.#options = options
    this.#examples = sample.cells.map((all) => examplesOf(new Set(all), EXAMPLES_MAX))
    this.#isQuery = sample.titles.every(isQueryTitle)
    this.#wanted = Object.fromEntries(NUMBERINGS.map((role) => [role, options[optionOf(role)]]))
  }

  get emptyCells(): EmptyCells | undefined {
    return this.#reading.groups.answer
  }

  has(column: keyof Places): boolean {
    return this.#reading.places[column] !== undefined
  }

  get columns(): TableColumns {
    const { titles, places } = this.#reading
    const roles = ROLES.filter((role) => this.has(role))
    const titleOf = (role: Role) => titles[places[role]!] ?? ''
    const taken = roles.map((role) => say('taken', { role: say(role), title: excerpt(titleOf(role)) }))
    return {
      label: this.#label,
      titles,
      examples: this.#examples,
      taken: Object.fromEntries(roles.map((role) => [role, titleOf(role)])),
      roles: ROLES.filter((role) => !this.#isUncounted(role)),
      doubts: this.#doubts(),
      namesSequences: places.sequence !== undefined,
      isPlain: titles.length === 1 || this.#isQuery,
      summary: say(this.has('status') ? 'summary' : 'summaryWithoutStatus', { taken }),
    }
  }

  /** Chooses which columns to read, by examining the first rows of the table. @throws SentenceError */
  async open(first: readonly Cells[], words: StatusWords): Promise<void> {
    const { titles, plain } = this.#sample
    const { counters, columns = {}, review } = this.#options
    const mayHaveCodes = columns.company || columns.branch || plain.some((title) => HINTS.branch.test(title))
    if (mayHaveCodes || (!this.#isQuery && titles.length > 1)) this.#counters = (await counters?.()) ?? []
    const codes = new Set(this.#counters.flatMap(({ company, branch }) => [company, branch]))
    for (;;) {
      const places = await placesIn(
        this.#sample,
        this.#chosen(),
        { ...this.#options, isUncounted: (role) => !this.#isQuery && this.#isUncounted(role) },
        (role, candidates) => this.#pick(role, candidates),
      )
      const groups = new Groups(
        { titles, places, first, isQuery: this.#isQuery },
        (role) => this.#mayBeEmpty(role),
        this.#options,
      )
      groups.answer = this.#reading?.groups.answer
      await groups.askAbout(first)
      const ignored = [...(this.#options.ignored ?? []), ...this.ignored].map(plainTitle)
      const watched = [...titles.keys()].filter(
        (at) =>
          titles[at] !== '' &&
          !Object.values(places).includes(at) &&
          !ignored.includes(plainTitle(titles[at]!)),
      )
      this.#reading = { titles, places, watched, codes, groups, words, wanted: this.#wanted, isTrial: true }
      this.rows = new DocumentRows(this.#reading, this.#options)
      await this.rows.from(first)
      const answer = (await review?.(this.columns)) ?? (await this.#askNext())
      if (answer === undefined) break
      this.#take(answer)
    }
    this.rows = new DocumentRows({ ...this.#reading, isTrial: false }, this.#options)
  }

  /**
   * Finishes the table after its last row, and returns its warnings. It first asks about the columns that only later
   * rows have put in doubt.
   *
   * @throws SentenceError
   */
  async close(): Promise<Sentence[]> {
    const { statuses = {} } = this.#options
    const { kept, leftOut, watch } = this.rows
    const unmatched = NUMBERINGS.find((role) => kept === 0 && leftOut[role] > 0)
    if (unmatched !== undefined) {
      const [value, title] = [this.#wanted[unmatched]!, this.columns.taken[unmatched]!].map(excerpt)
      throw refusal('noneOf', { role: say(unmatched), value, title })
    }
    const answer = await this.#askDoubts()
    const [late] = Object.entries(answer?.columns ?? {})
    if (late !== undefined) throw refusal('late', { title: excerpt(late[1]!), flag: flagOf(late[0]) })
    if (answer !== undefined) this.#take(answer)
    const file = this.#label
    const warnings: Sentence[] = []
    if (watch.hasItems && this.#stateOf('item') === 'open' && watch.columns.length > 0)
      warnings.push(say('repeats'))
    for (const role of ['model', 'issuer'] as const)
      if (this.#wanted[role] !== undefined && !this.has(role))
        warnings.push(say('noColumn', { flag: `--${optionOf(role)}`, file, role: say(role) }))
    if (Object.keys(statuses).length > 0 && !this.has('status'))
      warnings.push(say('noColumn', { flag: '--status', file, role: say('status') }))
    const number = this.#options.columns?.number ?? this.#options.column
    const [only, second] = this.#sample.titles
    if (number !== undefined && second === undefined && plainTitle(number) !== plainTitle(only!))
      warnings.push(say('oneColumn', { flag: flagOf('number'), file }))
    return warnings
  }

  /**
   * Refuses a report in which only the lines of totals tell the rows of two series, models or branches apart.
   *
   * @throws SentenceError
   */
  checkTotals(totals: ReadonlyMap<Role, ReadonlySet<string>>): void {
    for (const [role, groups] of totals) {
      const roles = role === 'branch' ? (['branch', 'company', 'issuer'] as const) : [role]
      if (groups.size > 1 && roles.every((one) => this.#stateOf(one) === 'open'))
        throw refusal('onlyTotals', { role: say(role), groups: [...groups].map(excerpt), flag: flagOf(role) })
    }
  }

  #take({ columns = {}, ignored = [] }: ColumnAnswer): void {
    // If the person gives a column a new role, such as branch instead of company, the column loses its previous role.
    const moved = ROLES.filter((role) => {
      const title = this.#chosen()[role]
      return role !== 'number' && title && Object.values(columns).includes(title)
    })
    this.answers = { ...this.answers, ...Object.fromEntries(moved.map((role) => [role, ''])), ...columns }
    this.ignored.push(...ignored)
  }

  /**
   * Returns the title of the column to read for each role (series, status and so on), from the options and the user's
   * answers. The option `columns.number` is left out, because the file's parser has already used it to find the column
   * of document numbers.
   */
  #chosen(): ColumnChoices {
    return { ...this.#options.columns, number: undefined, ...this.answers }
  }

  #stateOf(role: Role): RoleState {
    return this.has(role) ? 'read' : this.#chosen()[role] === '' ? 'none' : 'open'
  }

  get #ownCounters(): readonly KnownCounter[] {
    return this.#counters.filter(({ name }) => name === this.#options.name)
  }

  /**
   * Returns true if the role is the company or the branch, and all existing counters of the sequence have that field
   * empty.
   */
  #isUncounted(role: Role): boolean {
    const own = role === 'company' || role === 'branch' ? this.#ownCounters.map((one) => one[role]) : []
    return own.length > 0 && own.every((code) => code === '')
  }

  #mayBeEmpty(role: GroupedRole): boolean {
    if (role === 'company' || role === 'branch') return this.#ownCounters.some((one) => one[role] === '')
    return role === 'series' && this.#isQuery
  }

  #doubts(): ColumnDoubt[] {
    const { titles, plain } = this.#sample
    const { company, branch, columns, column } = this.#options
    const { watch } = this.rows
    const asked = [company, branch].flatMap((code) => (code === undefined ? [] : loose(code)))
    const table: Surroundings = {
      rows: watch.rows,
      stateOf: (role) => this.#stateOf(role),
      isOneNumbering: watch.columns.some((one) => one.hasKeys && !one.isMixed),
      isOtherCode: (value) =>
        branch !== undefined && !asked.includes(loose(value)) && this.#reading.codes.has(value),
    }
    const isNumberChosen = (this.answers.number ?? columns?.number ?? column) !== undefined
    const rivals = isNumberChosen ? [] : rivalsOfNumber(this.#sample)
    const doubts = watch.columns.flatMap((one): ColumnDoubt[] => {
      const found = rivals.includes(one.at) ? 'number' : doubtAbout(plain[one.at]!, one, table)
      if (found === undefined || this.ignored.includes(titles[one.at]!)) return []
      // A sequence that does not count by branch can still take the rows of one establishment, as its issuer.
      const role = found === 'branch' && this.#isUncounted(found) ? 'issuer' : found
      const values = examplesOf(new Set([one.contradiction ?? '', ...one.values]), DOUBT_EXAMPLES_MAX)
      return [
        {
          title: titles[one.at]!,
          values,
          hasEmpty: one.values.has(''),
          role: role === 'unknown' ? undefined : role,
        },
      ]
    })
    return doubts.toSorted((a, b) => Number(a.role === undefined) - Number(b.role === undefined))
  }

  /** Asks a person which of several columns has a role. Returns its position, or undefined without an answer. */
  async #pick(role: Role, candidates: readonly number[]): Promise<number | undefined> {
    const { titles } = this.#sample
    const offered = candidates.map((at) => ({ title: titles[at]!, values: this.#examples[at]! }))
    const at = candidates[(await askForColumn(this.#options.ask, role, offered)) ?? -1]
    if (at !== undefined) this.answers = { ...this.answers, [role]: titles[at] }
    return at
  }

  /** Asks a person the next open question about the table. Returns undefined if no question is left. */
  async #askNext(): Promise<ColumnAnswer | undefined> {
    const { ask, series, name, onChoice } = this.#options
    const unused = this.#reading.watched.map((at) => this.#sample.titles[at]!)
    if (series !== undefined && this.#stateOf('series') === 'open' && unused.length > 0) {
      const question = { text: say('which', { role: say('series') }), flags: flagOf('series') }
      return { columns: { series: await choose(ask, question, unused, excerpt) } }
    }
    const [role, found] = this.rows.mixtures.entries().next().value ?? []
    if (role === undefined) return this.#askDoubts()
    // A chosen series, model or issuer would apply to all rows, so the choice is offered only if the files are compared
    // with one sequence.
    if (name === undefined) return undefined
    const values = [...found!.values()].sort(new Intl.Collator('en', { numeric: true }).compare)
    const title = excerpt(this.columns.taken[role]!)
    const offered = [...values.map((value) => excerpt(value) || say('none')), say('shared')]
    const at = await ask?.(say('whichValue', { title, role: say(role), name: excerpt(name) }), offered)
    if (at === values.length) return { columns: { [role]: '' }, ignored: [this.columns.taken[role]!] }
    if (values[at ?? -1] === undefined) return undefined
    this.#wanted[role] = values[at!]
    onChoice?.({ [optionOf(role)]: values[at!] })
    return {}
  }

  /** @throws SentenceError if a column is in doubt, and nobody says what it holds */
  async #askDoubts(): Promise<ColumnAnswer | undefined> {
    const { doubts, roles } = this.columns
    if (doubts.length === 0) return undefined
    const answer = await askAboutDoubts(this.#options.ask, doubts, roles)
    if (answer === undefined) throw doubtRefusal(doubts)
    return answer
  }
}

const examplesOf = (values: ReadonlySet<string>, max: number): string[] =>
  values.values().filter(Boolean).take(max).map(excerpt).toArray()
