import { limits, successor } from '@tranca/protocol'
import { reaches } from '@tranca/protocol/internal'
import { collect } from '../admin/lists.ts'
import { RefusedError } from '../errors.ts'
import type { Spec } from './cells.ts'
import type { Fault, Gap, Range } from './compare.ts'
import { reportDocumented } from './missing-rows.ts'
import { overlap, valueBefore, without } from './ranges.ts'
import { REPAIR_OWNER, type Requester, type Scope } from './types.ts'

const USED_REASON = 'foundOnDocument'
/**
 * The refusal codes for which a repair is skipped without an error. They mean that another client has changed the
 * number meanwhile, or that the number needs the hash of its document.
 */
const OVERTAKEN = ['notFree', 'notReserved', 'reservationLost', 'badFiling', 'needsHash']

export interface Author {
  readonly owner: string
  readonly reason: string
}

/**
 * Sends the requests that correct one counter in the cluster, so that it matches the numbers that are known to be in
 * use. Each method is safe to repeat, so an interrupted run can be started again.
 */
export class CounterRepair {
  readonly #session: Requester
  readonly #about: { readonly name: string; readonly scope: Scope }
  readonly #spec: Pick<Spec, 'digits' | 'width'>
  readonly #author: Author

  constructor(
    session: Requester,
    {
      name,
      scope,
      spec,
    }: { readonly name: string; readonly scope: Scope; readonly spec: Pick<Spec, 'digits' | 'width'> },
    author: Author,
  ) {
    this.#session = session
    this.#about = { name, scope }
    this.#spec = spec
    this.#author = author
  }

  /**
   * Moves the counter forward, so that `value` is its last number. A counter that is held (stopped after a restore)
   * stays held, unless the jump is so large that it needs the administrator's `sequence.set`.
   *
   * @param first for a held counter that does not exist yet: the first of the skipped numbers that get a gap record
   */
  async advance(value: string, first?: string): Promise<void> {
    const { digits, width } = this.#spec
    const jump = (to: string) =>
      this.#session.request({ op: 'sequence.ensureAtLeast', ...this.#author, ...this.#about, value: to })
    if (first !== undefined) {
      // The numbers that the counter skips from `first` on must get a gap record, but a jump (forward move) that
      // creates the counter writes none. So create the counter just before `first` with one jump, and let a second jump
      // skip those numbers.
      const zeros = '0'.repeat(width)
      await jump(first !== zeros && reaches(zeros, first, digits) ? valueBefore(first, zeros, digits) : first)
    }
    if (await jump(value).then(() => false, passing('jumpTooFar'))) await this.set(value)
  }

  /**
   * Sets the counter's last number. This also lets a counter that is held after a restore issue numbers again, and
   * clears the clients' reports of numbers that the cluster had lost.
   */
  async set(value: string): Promise<void> {
    const set = (to: string) =>
      this.#session
        .request({ op: 'sequence.set', ...this.#author, ...this.#about, value: to })
        .then(() => undefined, passing('backwards'))
    const refusal = await set(value)
    // If the counter is already past the value, set it to its current last number instead. A client has moved it
    // meanwhile, for example by reporting its emergency numbers.
    if (refusal !== undefined && refusal.detail.committed === undefined)
      await set(String(refusal.detail.last))
  }

  async gaps(page: { readonly after?: string } = {}): Promise<readonly Gap[]> {
    const { namespace } = this.#session
    return (await collect(this.#session, { op: 'sequence.gaps', namespace, ...this.#about, ...page }, 'gaps'))
      .rows
  }

  /**
   * Marks numbers as used that are in gap records not yet filed with the tax authority, so that they are not declared
   * as unused.
   *
   * @param emergency the ranges within `used` that were issued in emergency mode
   */
  async markUsed(used: readonly Range[], emergency: readonly Range[] = []): Promise<void> {
    const { digits } = this.#spec
    await this.#splitByEmergencyReport(overlap(used, emergency, digits))
    const others = without(used, emergency, digits)
    await reportDocumented(this.#session, { ...this.#about, repair: true }, others)
  }

  /**
   * Records a range of numbers as used that are free in the cluster but are on documents. It creates a gap record, and
   * then marks that record as used. If it is interrupted between the two steps, the next comparison reports that
   * documents have numbers of that gap.
   */
  async useFree({ from, to }: Range, known: readonly Gap[]): Promise<void> {
    const owner = REPAIR_OWNER
    await this.#session.request({ op: 'sequence.gap', owner, ...this.#about, from, to, reason: USED_REASON })
    const added = await this.gaps({ after: String(known.at(-1)?.id ?? 0) })
    await this.file(
      added.filter((gap) => gap.from === from && gap.owner === owner),
      owner,
    )
  }

  endDoubt(
    { id, value }: { readonly id: number; readonly value: string },
    isUsed: boolean,
  ): Promise<unknown> {
    const number = { owner: this.#author.owner, ...this.#about, value, id }
    return isUsed
      ? this.#session.request({ op: 'sequence.confirm', ...number })
      : this.#session.request({ op: 'sequence.rollback', ...number, evidence: this.#author.reason })
  }

  /**
   * Repairs a difference between the counter and its documents if that needs no decision by a person, and returns true
   * if it did. A gap that a person has declared is not repaired if only some of its numbers are on documents.
   */
  async repair(fault: Fault, gaps: readonly Gap[]): Promise<boolean> {
    if (fault.kind !== 'inGap') return fault.kind === 'free' && attempt(this.useFree(fault, gaps))
    const gap = gaps.find(({ id }) => id === fault.gap)!
    if (gap.wasConfirmed) {
      const withdrawn = await reportDocumented(this.#session, { ...this.#about, repair: true }, [fault])
      return withdrawn === fault.count
    }
    return isWholeOpenGap(fault, gap) && attempt(this.file([gap], REPAIR_OWNER))
  }

  async file(gaps: readonly Gap[], owner: string): Promise<void> {
    for (let at = 0; at < gaps.length; at += limits.pageMax) {
      const ids = gaps.slice(at, at + limits.pageMax).map(({ id }) => id)
      await this.#session.request({
        op: 'sequence.file',
        owner,
        name: this.#about.name,
        gaps: ids,
        state: 'used',
      })
    }
  }

  /**
   * Marks some numbers of a gap record as used, by reporting them to the cluster as issued in emergency mode. If a
   * client later reports the same numbers, no alarm is raised.
   */
  async #splitByEmergencyReport(ranges: readonly Range[]): Promise<void> {
    const page: string[] = []
    const send = () =>
      this.#session.request({
        op: 'sequence.emergencyUse',
        ...this.#about,
        used: page.splice(0),
        unused: [],
        isRecorded: true,
      })
    for (const { from, to } of ranges) {
      let value: string | undefined = from
      for (; value !== undefined && value <= to; value = successor(value, this.#spec.digits))
        if (page.push(value) === limits.emergencyNumbersMax) await send()
    }
    if (page.length > 0) await send()
  }
}

/**
 * Returns a `catch` handler that returns the error if it is a refusal with one of the given codes, and throws any other
 * error.
 */
export function passing(...codes: readonly string[]): (error: unknown) => RefusedError {
  return (error) => {
    if (error instanceof RefusedError && codes.includes(error.code)) return error
    throw error
  }
}

/**
 * Waits for a repair request. Returns true if it succeeded, and false if it was refused with a code in `OVERTAKEN`, for
 * example because another client changed the number first.
 */
export async function attempt(change: Promise<unknown>): Promise<boolean> {
  return !((await change.catch(passing(...OVERTAKEN))) instanceof Error)
}

const isWholeOpenGap = (fault: Fault, { count, filing }: Gap): boolean =>
  count === fault.count && (filing === undefined || filing.state === 'reopened')
