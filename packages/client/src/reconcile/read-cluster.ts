import { isAllDigits, successor } from '@tranca/protocol'
import { RefusedError } from '../errors.ts'
import { collect } from '../lists.ts'
import type { ResultOf } from '../operations.ts'
import { type Compared, type CounterState, compare, type Gap, type Rules, type Run } from './compare.ts'
import type { Pile } from './pile.ts'
import type { Requester, Scope } from './types.ts'

export type Counter = ResultOf<'sequence.list'>['sequences'][number]
export type Doubt = ResultOf<'sequence.inDoubt'>['numbers'][number]

/**
 * The limit on numbers of one counter that are looked up one by one in a cluster below feature level 5. It applies
 * separately to each search, such as for numbers without a document and for free numbers.
 */
const LOOKUPS_MAX = 5_000
const LOOKUPS_AT_ONCE = 100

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

  /**
   * Returns the time of the leader's wall clock, or undefined if the leader's release is older than feature level 5.
   */
  async nowMs(): Promise<number | undefined> {
    const scope = { company: '', branch: '' }
    try {
      return (await this.#session.request({ op: 'sequence.numbers', ...this.#about, scope })).nowMs
    } catch (error) {
      if (error instanceof RefusedError && error.code === 'unknownOperation') return undefined
      throw error
    }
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
    return { ...compared, gaps, knowsFirst, unchecked: 0, isListOld: forgottenMs > rules.readMs }
  }

  /**
   * Compares one counter with its documents by looking up single numbers. This is for members below feature level 5,
   * which cannot list the states of a counter's numbers.
   */
  async compareByLookups(
    scope: Scope,
    pile: Pile,
    elsewhere: CounterState['elsewhere'],
    rules: Rules,
  ): Promise<Outcome> {
    const { last, free, next } = await this.#session.request({ op: 'sequence.get', ...this.#about, scope })
    const state = { last, runs: [], gaps: await this.#gaps(scope), elsewhere }
    const { values } = pile
    const holes = compare(pile, state, rules).faults.filter(({ kind }) =>
      ['lost', 'rejected', 'unanswered'].includes(kind),
    )
    const asked = new Set(free > 0 ? [next] : [])
    for (const { from, to } of holes.reverse()) {
      let value: string | undefined = from
      for (
        ;
        value !== undefined && value <= to && asked.size < LOOKUPS_MAX;
        value = successor(value, rules.spec.digits)
      )
        asked.add(value)
    }
    const runs = await this.#lookUp(scope, [...asked])
    if (rules.from === undefined) runs.push(...(await this.#rememberedBelow(scope, values[0], asked)))
    const unnamed = () => Math.max(0, free - runs.filter((run) => run.state === 'free').length)
    if (unnamed() > 0) {
      const latest = new Set(values.slice(-LOOKUPS_MAX).filter((value) => value > next && !asked.has(value)))
      runs.push(...(await this.#lookUp(scope, [...latest])))
    }
    const gaps = await this.#gaps(scope)
    runs.sort((a, b) => (a.from < b.from ? -1 : 1))
    const unchecked = values.length > LOOKUPS_MAX ? unnamed() : 0
    return {
      ...compare(pile, { ...state, runs, gaps }, rules),
      gaps,
      knowsFirst: last === undefined || rules.from !== undefined,
      unchecked,
    }
  }

  /**
   * Returns the states of the numbers just below the smallest document number, as far down as the cluster can confirm
   * that this counter has issued them.
   */
  async #rememberedBelow(
    scope: Scope,
    smallest: string | undefined,
    asked: ReadonlySet<string>,
  ): Promise<Run[]> {
    const runs: Run[] = []
    if (smallest === undefined || !isAllDigits(smallest)) return runs
    for (let number = BigInt(smallest) - 1n; number >= 0n && runs.length < LOOKUPS_MAX; number -= 1n) {
      const [run] = await this.#lookUp(scope, [String(number).padStart(smallest.length, '0')])
      if (run === undefined || (run.state === 'confirmed' && run.atMs === 0)) break
      runs.push(run)
    }
    return runs.filter(({ from }) => !asked.has(from))
  }

  async #lookUp(scope: Scope, values: readonly string[]): Promise<Run[]> {
    const runs: Run[] = []
    for (let at = 0; at < values.length; at += LOOKUPS_AT_ONCE) {
      const asked = values
        .slice(at, at + LOOKUPS_AT_ONCE)
        .map((value) => this.#session.request({ op: 'sequence.lookup', ...this.#about, scope, value }))
      for (const { value, state: word, atMs = 0 } of await Promise.all(asked)) {
        const state = (['free', 'reserved', 'inDoubt', 'confirmed'] as const).find((one) => one === word)
        if (state !== undefined) runs.push({ from: value, to: value, state, atMs })
      }
    }
    return runs
  }

  async #gaps(scope: Scope): Promise<readonly Gap[]> {
    return (await collect(this.#session, { op: 'sequence.gaps', ...this.#about, scope }, 'gaps')).rows
  }
}

export interface Outcome extends Compared {
  readonly gaps: readonly Gap[]
  readonly knowsFirst: boolean
  readonly unchecked: number
  /**
   * True if the document list was read so long ago that the cluster has forgotten which numbers were confirmed since. A
   * number that is newer than the list could then be mistaken for a lost one.
   */
  readonly isListOld?: boolean
}
