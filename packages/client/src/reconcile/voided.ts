import { successor } from '@tranca/protocol'
import type { Spec } from './cells.ts'
import { type Gap, isRecordedAsVoided, type Range, type Run } from './compare.ts'
import { reportDocumented } from './missing-rows.ts'
import { overlap, single, without } from './ranges.ts'
import { ClusterReader } from './read-cluster.ts'
import { attempt, passing } from './release.ts'
import type { Requester, Scope } from './types.ts'

/** Consecutive numbers that the tax authority has voided with the same protocol number, or with an unknown one. */
export interface VoidedRange extends Range {
  readonly protocol?: string
}

const REASON = 'voidedAtAuthority'

/**
 * Records the numbers of one counter that the tax authority has voided as gaps (unused numbers). A gap gets the state
 * `accepted` if the authority's receipt number (`protocol`) is known, and `filed` otherwise. After an interruption, the
 * next repair records the remaining numbers.
 */
export class VoidedNumbers {
  readonly #session: Requester
  readonly #about: { readonly name: string; readonly scope: Scope }
  readonly #spec: Spec
  readonly #owner: string

  constructor(
    session: Requester,
    { name, scope, spec }: { readonly name: string; readonly scope: Scope; readonly spec: Spec },
    owner: string,
  ) {
    this.#session = session
    this.#about = { name, scope }
    this.#spec = spec
    this.#owner = owner
  }

  /**
   * Records the voided `ranges`, which must be in ascending order, as gaps. Returns those that are now completely
   * recorded.
   *
   * @param unless some ranges need the request `sequence.declareLost`, which only an administrator may send. If the
   *   cluster refuses with one of these codes, the range is skipped without an error.
   */
  async record<T extends VoidedRange>(ranges: readonly T[], unless: readonly string[] = []): Promise<T[]> {
    const { digits, kind } = this.#spec
    const last = await this.#movePast(ranges)
    const reached = ranges.filter(({ to }) => to <= last)
    if (kind === 'fast' || reached.length === 0) return reached
    await this.#takeOpenNumbers(reached)
    let { runs, gaps } = await this.#read()
    for (const range of reached) {
      // A gap record that extends beyond this range may just have been split for the previous range.
      if (gaps.some((gap) => crosses(gap, range))) ({ runs, gaps } = await this.#read())
      await this.#declare(range, runs, gaps).catch(passing(...unless))
    }
    gaps = (await this.#read()).gaps
    const recorded: T[] = []
    for (const range of reached) {
      const done: Gap[] = []
      for (const gap of gaps.filter((one) => touches(one, range))) {
        if (isRecordedAsVoided(gap, range) || (!crosses(gap, range) && (await this.#accept(gap, range))))
          done.push(gap)
      }
      if (without([range], done, digits).length === 0) recorded.push(range)
    }
    return recorded
  }

  /**
   * Moves the counter past the voided ranges that directly follow its last number, and returns the new last number. A
   * range further ahead needs a person's decision, because the jump would skip numbers that are not voided.
   */
  async #movePast(ranges: readonly Range[]): Promise<string> {
    let { last } = await this.#read()
    if (last === undefined) return ''
    for (const { from, to } of ranges) {
      if (to <= last || from > (successor(last, this.#spec.digits) ?? '')) continue
      if (!((await this.#reportTaken(to).catch(passing('jumpTooFar'))) instanceof Error)) last = to
    }
    return last
  }

  /**
   * Records the numbers in `ranges`, which the tax authority has voided, as gaps if they are free or in doubt (perhaps
   * used). A number that a transaction has reserved is reported as taken instead, so that it is not issued again after
   * a rollback.
   */
  async #takeOpenNumbers(ranges: readonly Range[]): Promise<void> {
    const { digits } = this.#spec
    const { runs } = await this.#read()
    const makeGap = (part: Range) =>
      attempt(this.#session.request({ op: 'sequence.gap', ...this.#declaration(part) }))
    for (const range of ranges) {
      for (const run of runs.filter((one) => touches(one, range))) {
        const part = overlap([run], [range], digits)[0]!
        if (run.state === 'inDoubt') for (const value of this.#valuesOf(part)) await makeGap(single(value))
        else if (run.state === 'reserved')
          for (const value of this.#valuesOf(part)) await this.#reportTaken(value)
        else await makeGap(part)
      }
    }
  }

  /**
   * Records the numbers of `range` that the cluster counts as used as gaps (unused numbers). An existing gap record
   * that lies only partly in `range` is split.
   */
  async #declare(range: VoidedRange, runs: readonly Run[], gaps: readonly Gap[]): Promise<void> {
    const { digits } = this.#spec
    const declare = (part: Range, more = {}) =>
      this.#session.request({ op: 'sequence.declareLost', ...this.#declaration(part), ...more })
    for (const part of without([range], [...runs, ...gaps], digits)) await declare(part)
    for (const gap of gaps.filter((one) => crosses(one, range) && !isRecordedAsVoided(one, range))) {
      const part = overlap([gap], [range], digits)[0]!
      const state = gap.filing?.state
      // Send `sequence.declareLost` before any other change to the gap record. Only an administrator may send it, so
      // any other caller fails here, and leaves the record unchanged.
      const { count } = await declare(part, { replace: true })
      if (count > 0) continue
      // `sequence.declareLost` has not split the voided part off this gap record. But the cluster also splits a record
      // that is not yet exported or filed when a part of it is reported as used. So reopen the record, report the
      // voided part as used, and then make that part a gap again.
      if (state === 'exported' || state === 'filed') await this.#file(gap, 'reopened')
      await reportDocumented(this.#session, { ...this.#about, repair: true }, [part])
      await declare(part, { replace: true })
    }
  }

  async #accept(gap: Gap, { protocol }: VoidedRange): Promise<boolean> {
    if (gap.filing?.state === 'used' && !(await this.#file(gap, 'reopened'))) return false
    if (!(await this.#file(gap, 'filed'))) return false
    return protocol === undefined || this.#file(gap, 'accepted', protocol)
  }

  #file({ id }: Gap, state: 'reopened' | 'filed' | 'accepted', protocol = ''): Promise<boolean> {
    const filing = { owner: this.#owner, name: this.#about.name, gaps: [id], state, protocol }
    return attempt(this.#session.request({ op: 'sequence.file', ...filing }))
  }

  #reportTaken(value: string): Promise<unknown> {
    const author = { owner: this.#owner, reason: REASON }
    return this.#session.request({ op: 'sequence.ensureAtLeast', ...author, ...this.#about, value })
  }

  #declaration({ from, to }: Range) {
    return { owner: this.#owner, reason: REASON, ...this.#about, from, to }
  }

  #read(): ReturnType<ClusterReader['state']> {
    return new ClusterReader(this.#session, this.#about.name).state(this.#about.scope)
  }

  *#valuesOf({ from, to }: Range): Generator<string> {
    let value: string | undefined = from
    for (; value !== undefined && value <= to; value = successor(value, this.#spec.digits)) yield value
  }
}

const touches = (one: Range, other: Range): boolean => one.from <= other.to && other.from <= one.to

/** Returns true if `gap` has numbers both inside and outside `range`. */
const crosses = (gap: Range, range: Range): boolean =>
  touches(gap, range) && (gap.from < range.from || gap.to > range.to)
