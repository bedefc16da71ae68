import { counterKey, type RequestOf } from '@tranca/protocol'
import { byCodeUnits } from '../names.ts'
import { countBetween, isValue } from '../sequence/digits.ts'
import { type Confirmed, confirmedKey, type Database } from './database.ts'
import type { Range } from './ranges.ts'

// What a client is asked to count, and what its counts mean. The client sends the task back, so the ledger stores none.

export type Task = NonNullable<RequestOf<'sequence.checkTable'>['task']>
type Span = Task['spans'][number]

/** The tags of the spans of marks. A span of numbers has `numbers` plus its generation. */
const TAG = { last: 0, older: 1, abandoned: 2, unissued: 3, numbers: 4 } as const
/** With the marks, they must fit into a request. */
export const NUMBER_SPANS_MAX = 96

/** Numbers that are to be counted. */
export interface Wanted extends Range {
  readonly confirmed: Confirmed
}

/** What a client has found. */
export interface Report {
  /** The mark that was the last one when the task was made. */
  readonly last: string | undefined
  readonly hasLast: boolean
  /** The table has a mark from before the last one, or from before a restore of the cluster. */
  readonly hasOlder: boolean
  readonly hasAbandoned: boolean
  /** The table has a mark that this cluster does not remember having issued. */
  readonly hasUnissued: boolean
  readonly numbers: readonly (Wanted & { readonly found: 'all' | 'some' | 'none' })[]
}

/** Clients of all releases leave the rows of a counter alone that begins with `#`. */
export function markCounter(namespace: string): string {
  const key = counterKey(namespace, '#mark', { company: '', branch: '', period: '' })
  return `#mark${key.slice(key.lastIndexOf('#'))}`
}

export function markText(mark: number): string {
  return String(mark).padStart(15, '0')
}

/**
 * The spans for the new mark `next`.
 *
 * @param knownSinceMs a restore at this time has lost what was issued before
 * @param first these numbers come before the other unchecked ones
 */
export function spansOf(
  database: Database,
  next: number,
  knownSinceMs: number,
  first: readonly Wanted[],
): Span[] {
  const { namespace, mark, abandoned, issued } = database.value
  const counter = markCounter(namespace)
  const marks = (tag: number, from: number, to = from): Span => ({
    counter,
    from: markText(from),
    to: markText(to),
    tag,
  })
  const numbers = first.length > 0 ? first.slice(0, NUMBER_SPANS_MAX) : uncheckedOf(database)
  return [
    ...(mark === undefined
      ? []
      : [marks(TAG.last, mark), marks(TAG.older, 0, Math.max(mark - 1, Math.floor(knownSinceMs)))]),
    ...(abandoned === undefined ? [] : [marks(TAG.abandoned, abandoned)]),
    // It is also the span that lets a first task without numbers prove that the new mark can be read.
    issued > knownSinceMs ? marks(TAG.unissued, issued + 1, next - 1) : marks(TAG.unissued, 0),
    ...numbers.map(({ confirmed, from, to }) => ({
      counter: confirmed.counter.tableKey,
      from,
      to,
      tag: TAG.numbers + confirmed.generation,
    })),
  ]
}

/** Spans that this ledger cannot have asked for are left out. */
export function reportOf(database: Database, { spans }: Task, counts: readonly number[]): Report {
  const has = (wanted: number): boolean => spans.some(({ tag }, at) => tag === wanted && counts[at]! > 0)
  const numbers = spans.flatMap(({ counter, from, to, tag }, at) => {
    const confirmed = database.confirmed.get(confirmedKey(counter, tag - TAG.numbers))
    if (confirmed === undefined) return []
    const { digits, width } = confirmed.counter.sequence.spec
    if (!isValue(from, digits, width) || !isValue(to, digits, width) || to < from) return []
    const isWhole = BigInt(counts[at]!) >= countBetween(from, to, digits)
    return [{ confirmed, from, to, found: isWhole ? 'all' : counts[at] === 0 ? 'none' : 'some' } as const]
  })
  return {
    last: spans.find(({ tag }) => tag === TAG.last)?.from,
    hasLast: has(TAG.last),
    hasOlder: has(TAG.older),
    hasAbandoned: has(TAG.abandoned),
    hasUnissued: has(TAG.unissued),
    numbers,
  }
}

/** The newest generation comes first: a table loses its newest rows. */
function uncheckedOf({ pending }: Database): Wanted[] {
  const wanted: Wanted[] = []
  const sorted = [...pending].sort(
    (a, b) => b.generation - a.generation || byCodeUnits(a.counter.key, b.counter.key),
  )
  for (const confirmed of sorted) {
    const room = NUMBER_SPANS_MAX - wanted.length
    if (room === 0) break
    for (const range of confirmed.unchecked.list.slice(-room)) wanted.push({ confirmed, ...range })
  }
  return wanted
}
