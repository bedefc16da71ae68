import { collect } from '../admin/lists.ts'
import type { ResultOf } from '../operations.ts'
import { type Compared, type CounterState, compare, type Gap, type Rules } from './compare.ts'
import type { Pile } from './pile.ts'
import type { Requester, Scope } from './types.ts'

export type Counter = ResultOf<'sequence.list'>['sequences'][number]
export type Doubt = ResultOf<'sequence.inDoubt'>['numbers'][number]

/**
 * Reads the state of one sequence from the cluster, and compares its counters with the numbers on the ERP's documents.
 */
export class ClusterReader {
  readonly #session: Requester
  readonly #about: { readonly namespace: string; readonly name: string }

  constructor(session: Requester, name: string) {
    this.#session = session
    this.#about = { namespace: session.namespace, name }
  }

  definition(): Promise<Pick<ResultOf<'sequence.get'>, 'spec' | 'closedBefore'>> {
    return this.#session.request({ op: 'sequence.get', ...this.#about, scope: { company: '', branch: '' } })
  }

  /** Returns the time of the leader's wall clock. */
  async nowMs(): Promise<number> {
    const scope = { company: '', branch: '' }
    return (await this.#session.request({ op: 'sequence.numbers', ...this.#about, scope })).nowMs
  }

  async counters(): Promise<Counter[]> {
    const { namespace, name } = this.#about
    const { rows } = await collect(
      this.#session,
      { op: 'sequence.list', namespace, prefix: name },
      'sequences',
    )
    return rows.filter((counter) => counter.name === name)
  }

  async doubts(): Promise<Doubt[]> {
    const { namespace, name } = this.#about
    const { rows } = await collect(
      this.#session,
      { op: 'sequence.inDoubt', namespace, prefix: name },
      'numbers',
    )
    return rows.filter((doubt) => doubt.name === name)
  }

  async ranges(scope: Scope): Promise<ResultOf<'sequence.ranges'>['ranges']> {
    return (await this.#session.request({ op: 'sequence.ranges', ...this.#about, scope })).ranges
  }

  /**
   * Reads the state of one counter: its first and last number, its gap records, and `runs`, the ranges of numbers that
   * are free, reserved or in doubt.
   *
   * @param sinceMs if given, `runs` also includes the numbers that were confirmed at this time or later
   */
  async state(
    scope: Scope,
    sinceMs?: number,
  ): Promise<Omit<CounterState, 'elsewhere'> & { forgottenMs: number }> {
    const since = sinceMs !== undefined && { sinceMs: Math.max(0, Math.floor(sinceMs)) }
    const request = { op: 'sequence.numbers', ...this.#about, scope, ...since } as const
    const pages = [await this.#session.request(request)]
    for (let after = pages[0]!.next; after !== undefined; after = pages.at(-1)!.next)
      pages.push(await this.#session.request({ ...request, after }))
    const { first, last } = pages[0]!
    const { gaps = 0, forgottenMs = 0 } = pages.at(-1)!
    const runs = pages.flatMap((page) => page.runs)
    return { first, last, runs, gaps: gaps > 0 ? await this.#gaps(scope) : [], forgottenMs }
  }

  async compare(
    scope: Scope,
    pile: Pile,
    elsewhere: CounterState['elsewhere'],
    rules: Rules,
  ): Promise<Outcome> {
    let state = await this.state(scope, rules.readMs - rules.graceMs)
    const knowsFirst = (state.first ?? rules.from) !== undefined || state.last === undefined
    // If the counter's first number is unknown, read all confirmations that the cluster still stores. The smallest of
    // them is a number that the counter has certainly issued, so the comparison can start there.
    if (!knowsFirst) state = await this.state(scope, 0)
    const { gaps, forgottenMs } = state
    const compared = compare(pile, { ...state, elsewhere }, rules)
    return { ...compared, gaps, knowsFirst, isListOld: forgottenMs > rules.readMs }
  }

  async #gaps(scope: Scope): Promise<readonly Gap[]> {
    return (await collect(this.#session, { op: 'sequence.gaps', ...this.#about, scope }, 'gaps')).rows
  }
}

export interface Outcome extends Compared {
  readonly gaps: readonly Gap[]
  readonly knowsFirst: boolean
  /**
   * True if the document list was read so long ago that the cluster has forgotten which numbers were confirmed since. A
   * number that is newer than the list could then be mistaken for a lost one.
   */
  readonly isListOld: boolean
}

const COUNTERS_AT_ONCE = 50

/** Calls `read` for each counter, for many at a time, so that thousands of counters do not each wait for a round trip. */
export async function readEach<T, R>(counters: readonly T[], read: (counter: T) => Promise<R>): Promise<R[]> {
  const results: R[] = []
  for (let at = 0; at < counters.length; at += COUNTERS_AT_ONCE)
    results.push(...(await Promise.all(counters.slice(at, at + COUNTERS_AT_ONCE).map(read))))
  return results
}
