import { limits, successor } from '@tranca/protocol'
import { reaches } from '@tranca/protocol/internal'
import { RefusedError } from '../errors.ts'
import { collect } from '../lists.ts'
import type { Spec } from './cells.ts'
import type { Fault, Gap, Range } from './compare.ts'
import { reportDocumented } from './missing-rows.ts'
import { overlap, valueBefore, without } from './ranges.ts'
import { REPAIR_OWNER, type Requester, type Scope } from './types.ts'

const USED_REASON = 'used, not a gap: found on a document by a reconciliation'
/** Somebody else has changed the number meanwhile, or it needs the hash of its document. */
const OVERTAKEN = ['notFree', 'notReserved', 'reservationLost', 'badFiling', 'needsHash']

export interface Author {
  readonly owner: string
  readonly reason: string
}

/** Brings one counter to what is known of its numbers. Each method can be repeated, so an interrupted run can be too. */
export class CounterRelease {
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
   * Moves the counter to its last number. A held one stays held, unless only an administrator may jump so far.
   *
   * @param first of a held counter that does not exist: the numbers from this one on get a gap record
   */
  async advance(value: string, first?: string): Promise<void> {
    const { digits, width } = this.#spec
    const jump = (to: string) =>
      this.#session.request({ op: 'sequence.ensureAtLeast', ...this.#author, ...this.#about, value: to })
    if (first !== undefined) {
      // The jump that makes a counter leaves no record, so it ends before the first number.
      const zeros = '0'.repeat(width)
      await jump(first !== zeros && reaches(zeros, first, digits) ? valueBefore(first, zeros, digits) : first)
    }
    if (await jump(value).then(() => false, passing('jumpTooFar'))) await this.set(value)
  }

  /** Ends the hold, and the reports of clients. */
  async set(value: string): Promise<void> {
    const set = (to: string) =>
      this.#session
        .request({ op: 'sequence.set', ...this.#author, ...this.#about, value: to })
        .then(() => undefined, passing('backwards'))
    const refusal = await set(value)
    // A client has moved the counter further meanwhile, for example with its emergency numbers.
    if (refusal !== undefined && refusal.detail.committed === undefined)
      await set(String(refusal.detail.last))
  }

  async gaps(page: { readonly after?: string } = {}): Promise<readonly Gap[]> {
    const { namespace } = this.#session
    return (await collect(this.#session, { op: 'sequence.gaps', namespace, ...this.#about, ...page }, 'gaps'))
      .rows
  }

  /**
   * Keeps numbers in open gap records from being declared as unused.
   *
   * @param emergency those of them that emergency mode has issued
   */
  async markUsed(used: readonly Range[], emergency: readonly Range[] = []): Promise<void> {
    const { digits } = this.#spec
    await this.#divide(overlap(used, emergency, digits))
    const others = without(used, emergency, digits)
    if ((await reportDocumented(this.#session, { ...this.#about, repair: true }, others)) !== undefined)
      return
    const whole = (await this.gaps()).filter((gap) =>
      others.some(({ from, to }) => from <= gap.from && gap.to <= to),
    )
    await this.file(whole, REPAIR_OWNER)
    await this.#divide(without(others, whole, digits))
  }

  /** Records free numbers that are on documents as used. If this is interrupted, the next run finds them in a gap. */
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

  /** Mends a difference that needs no question, and says whether it has. Only a person divides what a person has declared. */
  async repair(fault: Fault, gaps: readonly Gap[]): Promise<boolean> {
    if (fault.kind !== 'inGap') return fault.kind === 'free' && attempt(this.useFree(fault, gaps))
    const gap = gaps.find(({ id }) => id === fault.gap)!
    if (gap.wasConfirmed) {
      const withdrawn = await reportDocumented(this.#session, { ...this.#about, repair: true }, [fault])
      if (withdrawn !== undefined) return withdrawn === fault.count
    }
    const isOpen = gap.filing === undefined || gap.filing.state === 'reopened'
    return gap.count === fault.count && isOpen && attempt(this.file([gap], REPAIR_OWNER))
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

  /** Below feature level 7, only the report of an emergency divides a record. Clients can repeat it without an alarm. */
  async #divide(ranges: readonly Range[]): Promise<void> {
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

/** Returns a refusal with one of the codes, and throws every other error. */
export function passing(...codes: readonly string[]): (error: unknown) => RefusedError {
  return (error) => {
    if (error instanceof RefusedError && codes.includes(error.code)) return error
    throw error
  }
}

/** Whether the change was made. */
export async function attempt(change: Promise<unknown>): Promise<boolean> {
  return !((await change.catch(passing(...OVERTAKEN))) instanceof Error)
}
