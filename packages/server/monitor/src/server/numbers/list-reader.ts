import type { Requester } from '@tranca/client/internal'
import {
  type Answers,
  invoiceCounters,
  knownCounters,
  readDocuments,
  type SortedDocuments,
} from '@tranca/settlement'
import {
  type ColumnAnswer,
  columnText,
  DocumentList,
  describeColumn,
  type TableColumns,
} from '@tranca/tool/internal'
import type { Sentence } from '@tranca/tool/sentences'
import type { Language } from '@tranca/web'
import type { Asked, SettlementStart } from '../../api/settlement.ts'
import { listProblem, noSequence } from './list-texts.ts'
import type { Upload } from './upload.ts'

/**
 * Shows the user a question about the uploaded files, and returns the positions of the options that the user picks.
 * Positions count from 1, and 0 means that no option was picked.
 */
type Ask = (asked: Asked) => Promise<readonly number[]>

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

  /** @throws PageProblem */
  async read(upload: Upload): Promise<{ documents: SortedDocuments; list: DocumentList }> {
    const list = this.#listOf(upload)
    // `#start.ageMs` is the age that the uploaded files had when this process was started, so add the time since then.
    const ageMs = this.#start.ageMs + process.uptime() * 1_000
    try {
      return { list, documents: await readDocuments(this.#cluster, list, { ...this.#start.options, ageMs }) }
    } catch (error) {
      throw listProblem(error, list.label)
    }
  }

  #listOf(upload: Upload): DocumentList {
    const { options, columns, ignored, emptyCells, statuses, showsColumns, isInteractive } = this.#start
    const reviewed = new Set<string>()
    return new DocumentList(upload.inputs(), {
      ...{ ...options, columns, ignored, emptyCells, statuses },
      hasSequences: true,
      counters: () => knownCounters(this.#cluster),
      ask: async (question, offered) => (await this.#choose(question, offered))[0],
      review: async (table) => {
        // If nothing names the sequence, the file is refused before the user is asked about its columns and states.
        if (options.name === undefined && !table.namesSequences) throw noSequence()
        const key = JSON.stringify(table.titles)
        if (!showsColumns || !isInteractive || table.titles.length === 1 || reviewed.has(key))
          return undefined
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
   * fields for which the user has picked a different column, and the columns in doubt that the user calls irrelevant.
   */
  async #review({ label, titles, examples, taken, roles: all, doubts }: TableColumns): Promise<ColumnAnswer> {
    const named = [...new Set(titles)].filter(Boolean)
    const roles = all.map((role) => ({
      role,
      name: this.#textOf(columnText(role)),
      picked: named.indexOf(taken[role] ?? '') + 1,
    }))
    const picked = await this.#ask({
      columns: {
        file: label,
        roles,
        options: named.map((title) => ({ title, examples: examples[titles.indexOf(title)]! })),
        doubts: doubts.map((one) => ({
          at: named.indexOf(one.title) + 1,
          text: this.#textOf(describeColumn(one)),
        })),
      },
    })
    const changed = roles.flatMap(({ role, picked: before }, at) => {
      const now = picked[at] ?? before
      return now === before ? [] : [[role, named[now - 1] ?? '']]
    })
    return {
      columns: Object.fromEntries(changed),
      ignored: picked.slice(roles.length).flatMap((at) => named[at - 1] ?? []),
    }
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
    return this.#start.isInteractive ? (await this.#ask({ choice })).map((at) => at - 1) : []
  }

  readonly #textOf = (text: Sentence | string): string =>
    typeof text === 'string' ? text : text.in(this.#language, String)
}
