import { ReconcileError } from '@tranca/client'
import type { Requester } from '@tranca/client/internal'
import {
  type Answers,
  codesIn,
  invoiceCounters,
  readDocuments,
  type SortedDocuments,
} from '@tranca/settlement'
import {
  type ColumnChoices,
  columnText,
  DocumentList,
  type DocumentRow,
  ROLES,
  type TableColumns,
} from '@tranca/tool/internal'
import { type Sentence, SentenceError } from '@tranca/tool/sentences'
import type { Language } from '@tranca/web'
import type { Asked, ListOptions, SettlementStart } from '../../api/settlement.ts'
import { listProblem, say } from './list-texts.ts'
import type { Upload } from './upload.ts'

const VALUES_MAX = 50

/**
 * Shows the user a question about the uploaded files, and returns the positions of the options that the user picks.
 * Positions count from 1, and 0 means that no option was picked.
 */
type Ask = (asked: Asked) => Promise<readonly number[]>

interface Answer {
  readonly question: string
  readonly picked: readonly number[]
}

/** Reads the invoices in the uploaded files, and also collects the distinct invoice series that occur in them. */
class SeriesList extends DocumentList {
  readonly series = new Set<string>()

  override async *read(): AsyncGenerator<readonly DocumentRow[]> {
    for await (const rows of super.read()) {
      for (const { series } of rows) if (series && this.series.size < VALUES_MAX) this.series.add(series)
      yield rows
    }
  }
}

/**
 * Reads the document files that were uploaded for a settlement, and asks the user about anything in them that is
 * ambiguous.
 */
export class ListReader {
  readonly #cluster: Requester
  readonly #start: SettlementStart
  readonly #answers: Answers
  readonly #language: Language
  readonly #ask: Ask
  /** The answers that the user has given to questions during the current pass over the uploaded files. */
  readonly #given: Answer[] = []
  /**
   * The user's answers from the previous pass over the uploaded files. Each answer is reused once, if the current pass
   * raises the same question.
   */
  #earlier: Answer[] = []

  constructor(
    cluster: Requester,
    start: SettlementStart,
    { answers, language, ask }: { answers: Answers; language: Language; ask: Ask },
  ) {
    this.#cluster = cluster
    this.#start = start
    this.#answers = answers
    this.#language = language
    this.#ask = ask
  }

  /**
   * Reads the uploaded files. If a counter has rows of several series or fiscal models, the user chooses one, and the
   * files are read again.
   *
   * @throws PageProblem
   */
  async read(upload: Upload): Promise<{ documents: SortedDocuments; list: DocumentList }> {
    for (let { options } = this.#start; ;) {
      const list = this.#listOf(upload, options)
      // `#start.ageMs` is the age that the uploaded files had when this process was started, so add the time since
      // then.
      const ageMs = this.#start.ageMs + process.uptime() * 1_000
      try {
        return { list, documents: await readDocuments(this.#cluster, list, { ...options, ageMs }) }
      } catch (error) {
        const chosen = await this.#chooseNumbering(error, list, options)
        if (chosen === undefined) throw listProblem(error, list.label)
        options = { ...options, ...chosen }
        this.#earlier = this.#given.splice(0)
      }
    }
  }

  #listOf(upload: Upload, options: ListOptions): SeriesList {
    const { columns, statuses, showsColumns } = this.#start
    const reviewed = new Set<string>()
    return new SeriesList(upload.inputs(), {
      ...{ ...options, columns, statuses },
      hasSequences: true,
      isChanging: true,
      knownCodes: () => codesIn(this.#cluster),
      ask: async (question, offered) => (await this.#choose(question, offered))[0],
      review: async (table) => {
        const key = JSON.stringify(table.titles)
        // Do not show the table's columns for review while the meaning of one column is in doubt. `DocumentList` first
        // asks the user about that column, and then calls `review` again.
        const hasDoubt = table.doubts.some(({ needsAnswer }) => needsAnswer)
        if (!showsColumns || hasDoubt || table.titles.length === 1 || reviewed.has(key)) return undefined
        reviewed.add(key)
        return this.#review(table)
      },
      assignment: {
        namespace: this.#cluster.namespace,
        counters: () => invoiceCounters(this.#cluster, options),
        answers: this.#answers,
        ask: async (question, groups, labels) =>
          (await this.#choose(question, labels, groups)).map((at) => labels[at] ?? ''),
      },
    })
  }

  /**
   * Lets the user check which column of an uploaded table holds each invoice field, such as the series. Returns the
   * fields for which the user has picked a different column, with that column's title.
   */
  async #review({ label, titles, examples, taken, doubts }: TableColumns): Promise<ColumnChoices> {
    const named = [...new Set(titles)].filter(Boolean)
    const roles = ROLES.map((role) => ({
      role,
      name: this.#textOf(columnText(role)),
      picked: named.indexOf(taken[role] ?? '') + 1,
    }))
    const picked = await this.#answerTo({
      columns: {
        file: label,
        roles,
        options: named.map((title) => ({ title, examples: examples[titles.indexOf(title)]! })),
        doubts: doubts.map(({ text }) => this.#textOf(text)),
      },
    })
    return Object.fromEntries(
      roles.flatMap(({ role, picked: before }, at) => {
        const now = picked[at] ?? before
        return now === before ? [] : [[role, named[now - 1] ?? '']]
      }),
    )
  }

  /**
   * If `error` says that the uploaded files mix invoice series or fiscal models in one counter, asks the user which one
   * to read. Returns the choice as a filter for the rows, such as `{ series: '1' }`.
   */
  async #chooseNumbering(
    error: unknown,
    list: SeriesList,
    options: ListOptions,
  ): Promise<ListOptions | undefined> {
    const { name } = options
    const mixed = mixtureIn(error, list)
    // Ask the user to choose a series or fiscal model only if the option `name` limits the comparison to one sequence.
    // The choice filters all rows of the files, so it would otherwise also drop rows of other sequences.
    if (!this.#start.showsColumns || name === undefined || mixed === undefined) return undefined
    const { option, values } = mixed
    if (options[option] !== undefined) return undefined
    const [at = -1] = await this.#choose(say(option, { name }), values)
    return at in values ? { [option]: values[at] } : undefined
  }

  /** Asks the user a multiple-choice question, and returns the positions of the picked options, from 0. */
  async #choose(
    question: Sentence,
    offered: readonly (Sentence | string)[],
    groups?: readonly Sentence[],
  ): Promise<number[]> {
    const choice = {
      question: this.#textOf(question),
      options: offered.map(this.#textOf),
      ...(groups && { groups: groups.map(this.#textOf) }),
    }
    return (await this.#answerTo({ choice })).map((at) => at - 1)
  }

  async #answerTo(asked: Asked): Promise<readonly number[]> {
    if (!this.#start.isInteractive) return []
    const question = JSON.stringify(asked)
    const at = this.#earlier.findIndex((answer) => answer.question === question)
    const picked = at === -1 ? await this.#ask(asked) : this.#earlier.splice(at, 1)[0]!.picked
    this.#given.push({ question, picked })
    return picked
  }

  readonly #textOf = (text: Sentence | string): string =>
    typeof text === 'string' ? text : text.in(this.#language, String)
}

/**
 * If `error` says that the uploaded files mix invoice series or fiscal models in one counter, returns which of the two
 * is mixed (`option`), and the series or models that the user can choose from (`values`).
 */
function mixtureIn(
  error: unknown,
  list: SeriesList,
): { option: 'series' | 'model'; values: string[] } | undefined {
  if (error instanceof ReconcileError && error.problem === 'series')
    return { option: 'series', values: [...list.series].sort(byNumber) }
  if (!(error instanceof SentenceError) || error.sentence?.code !== 'models') return undefined
  const { first, second } = error.sentence.values
  return { option: 'model', values: [String(first), String(second)].sort(byNumber) }
}

const byNumber = new Intl.Collator('en', { numeric: true }).compare
