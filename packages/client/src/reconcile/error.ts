import { markErrorClasses } from '@tranca/protocol'
import { TrancaError } from '../errors.ts'

const problems = {
  empty: 'there is no document with a number to compare: did the query fail?',
  outside:
    'none of the {count} documents is in the company, branch, period and range that the options choose',
  number: "line {line}: '{value}' is no number of this sequence, expected one like {expected}",
  period: "line {line}: '{value}' is no period, expected one like {expected}",
  code: "line {line}: '{value}' is no {field}, expected up to {expected} printable characters",
  state: "line {line}: '{value}' is no state of a number, expected one of {expected}",
  ambiguous: "line {line}: the {field} '{value}' may be any of {expected}",
  field: 'the documents have no {field}, and the sequence has several: {expected}',
  series:
    "line {line}: one counter has documents of the series '{expected}' and '{value}': choose one with the option series",
  accents:
    "line {line}: the new sequence '{value}' has two spellings, which encode an accent in different ways",
  spellings: "the new sequences '{expected}' and '{value}' may be one sequence with two spellings",
  noSequence: 'the documents do not name their sequence',
  noSeries: 'line {line}: the option series needs documents with a series',
  option: "{field}: '{value}', expected something like {expected}",
  range: 'from and to need one counter, and there are {value}: give company, branch and period',
  tooOld:
    'the documents were read before the oldest confirmation that the cluster remembers: read them again',
  tooMany: 'there are more than {expected} {field}: compare one company, branch or period at a time',
} as const

const QUOTED_MAX = 40

/** Returns the beginning of a value from the input, for an error message. */
export const quoted = (value: unknown): string => String(value).slice(0, QUOTED_MAX)

/**
 * The error for documents that cannot be compared with their sequence. A comparison that throws it has made no repair,
 * and has stored no result in the cluster.
 */
export class ReconcileError extends TrancaError {
  readonly problem: keyof typeof problems
  readonly values: Readonly<Record<string, string | number>>

  constructor(problem: ReconcileError['problem'], values: ReconcileError['values'] = {}) {
    const message = problems[problem].replace(/\{(\w+)\}/g, (_, field: string) => String(values[field]))
    super('invalid', message, { detail: { problem, ...values } })
    this.problem = problem
    this.values = values
  }
}

markErrorClasses({ ReconcileError })
