import type { Sentence } from '../sentences.ts'
import { excerpt } from './choice.ts'
import { refusal, say } from './texts.ts'

const GROUPS_MAX = 500
const COUNTERS_MAX = 2_000
export const NAMED_MAX = 20

/** A counter to which a group of invoices can be assigned: one sequence, company and branch, with all its periods. */
export type InvoiceCounter = Readonly<Record<'label' | 'sequence' | 'company' | 'branch', string>>

/** The invoices of one CNPJ, model and series. */
interface Group {
  /** The group's key in `Assignment.answers`. */
  readonly id: string
  readonly text: Sentence
}

/** The means to assign each group of invoices to a counter, when one run compares several counters. */
export interface Assignment {
  readonly namespace: string
  /** Returns the counters to choose from, or undefined if the person has already named a single counter. */
  counters(): Promise<readonly InvoiceCounter[] | undefined>
  /** The assignments that the person has given in advance: a counter's label by the id of a group of invoices. */
  readonly answers: Readonly<Record<string, string>>
  /** Asks a person for the label of each group's counter. An empty label leaves that group out. */
  readonly ask?:
    | ((
        question: Sentence,
        groups: readonly Sentence[],
        labels: readonly string[],
        ids: readonly string[],
      ) => Promise<readonly string[]>)
    | undefined
}

export const GROUP_PREFIX = 'invoices:'

/**
 * Returns the groups of invoices that a person has assigned to a counter. A person must decide, because nothing in an
 * invoice names its counter.
 *
 * @throws SentenceError
 */
export async function assign<Own extends Group>(
  groups: readonly Own[],
  counters: readonly InvoiceCounter[],
  { namespace, answers, ask }: Assignment,
): Promise<(Own & { counter: InvoiceCounter })[]> {
  if (groups.length > GROUPS_MAX || counters.length > COUNTERS_MAX)
    throw refusal('tooManyChoices', { groups: GROUPS_MAX, counters: COUNTERS_MAX })
  const labels = counters.map(({ label }) => label)
  const ids = groups.map(({ id }) => id)
  const answered = Object.keys(answers).filter((id) => id.startsWith(GROUP_PREFIX))
  for (const id of answered) positionOf(id, ids)
  const question = say('counters', { namespace })
  const given =
    answered.length > 0
      ? ids.map((id) => answers[id])
      : await ask?.(
          question,
          groups.map(({ text }) => text),
          labels,
          ids,
        )
  const assigned = groups.flatMap((group, at) => {
    const label = given?.[at]
    if (!label) return []
    if (given.indexOf(label) < at) throw refusal('counterTwice', { counter: excerpt(label) })
    return { ...group, counter: counters[positionOf(label, labels)]! }
  })
  if (assigned.length > 0) return assigned
  const found = firstOf(groups.map(({ text }) => text))
  throw refusal('unassigned', { question, found, counters: firstOf(labels), id: ids[0] })
}

function positionOf(value: string, options: readonly string[]): number {
  const at = options.indexOf(value)
  if (at >= 0 && at === options.lastIndexOf(value)) return at
  throw refusal('notAmong', { value: excerpt(value), options: firstOf(options) })
}

export function firstOf(all: readonly (Sentence | string)[]): (Sentence | string)[] {
  const count = all.length - NAMED_MAX
  return [...all.slice(0, NAMED_MAX), ...(count > 0 ? [say('more', { count })] : [])]
}
