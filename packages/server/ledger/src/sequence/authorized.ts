import type { Core } from '../core.ts'
import type { Row, RowKey } from '../rows.ts'
import { advance, countBetween, successor } from './digits.ts'
import type { FreeNumbers } from './free-numbers.ts'
import { gapReasons } from './gap-reasons.ts'

export interface AuthorizedRange {
  readonly prefix: string
  readonly from: string
  readonly to: string
  /**
   * The first day on which the authorized range is valid, such as 2026-11-21. `validUntil` is the last day, in the same
   * format.
   */
  readonly validFrom: string
  readonly validUntil: string
  readonly attachment: string
  /**
   * The name of the site (another cluster) to which this range of numbers is assigned. It is absent if the local
   * cluster issues the range.
   */
  readonly site?: string
  /**
   * The id of the cluster that has taken this range of numbers over for its site. It is absent until the range is
   * handed over.
   */
  readonly cluster?: string
}

interface AuthorizationRow {
  readonly ranges: readonly AuthorizedRange[]
  /**
   * The first number that was issued from the current authorized range, and when it was issued. Both are used to
   * forecast when the range will run out.
   */
  readonly begun?: { readonly value: string; readonly wallMs: number } | undefined
}

/**
 * The ranges of numbers that the tax authority has authorized for one counter, in ascending order and without overlap.
 * The counter itself may not exist yet. The row key is `R/<counter>`.
 */
export class Authorization implements Row {
  readonly key: string
  ranges: readonly AuthorizedRange[]
  begun: AuthorizationRow['begun']
  dirtyAt = -1
  stored = false
  gone = false

  constructor(key: string, { ranges, begun }: AuthorizationRow) {
    this.key = key
    this.ranges = ranges
    this.begun = begun
  }

  rowKey(): RowKey<'R'> {
    return `R/${this.key}`
  }

  rowValue() {
    const { ranges, begun } = this
    return begun === undefined ? { ranges } : { ranges, begun }
  }

  /**
   * Records a newly issued number and the current time in `begun`, if the number is the first one issued from its
   * authorized range.
   */
  issued(core: Core, value: string): void {
    const range = rangeOf(this, value)
    if (range === undefined || (this.begun !== undefined && this.begun.value >= range.from)) return
    this.begun = { value, wallMs: core.wallMs }
    core.rows.mark(this)
  }
}

/**
 * Returns a counter's authorized ranges, including the implicit ranges of the local cluster. If every listed range is
 * assigned to another site, all numbers outside these ranges belong to the local cluster, and are added as ranges that
 * never expire. Any other list is returned unchanged.
 */
export function withLocalRanges(ranges: readonly AuthorizedRange[]): readonly AuthorizedRange[] {
  const width = ranges[0]?.from.length ?? 0
  if (ranges.some(({ site }) => site === undefined)) return ranges
  const all: AuthorizedRange[] = []
  const always = { prefix: '', validFrom: '0000-01-01', validUntil: '9999-12-31', attachment: '' }
  let from: string | undefined = '0'.repeat(width)
  for (const range of ranges) {
    if (from !== undefined && from < range.from) {
      const to = String(BigInt(range.from) - 1n).padStart(width, '0')
      all.push({ ...always, from, to })
    }
    all.push(range)
    from = successor(range.to, 'decimal')
  }
  if (from !== undefined) all.push({ ...always, from, to: '9'.repeat(width) })
  return all
}

/**
 * A run of numbers that the counter will never issue, because no valid authorized range of the local cluster contains
 * them.
 */
export interface Unusable {
  readonly from: string
  readonly to: string
  /**
   * Why the numbers cannot be issued. `expired`: they are the unused rest of an expired range. `unauthorized`: they lie
   * between two authorized ranges, or are assigned to another site.
   */
  readonly kind: 'expired' | 'unauthorized'
  readonly why: string
}

export interface Drawn {
  readonly value: string
  readonly prefix: string
  readonly isFree: boolean
  /** The free (returned) numbers that can never be issued again, because their authorized range has expired. */
  readonly freeLost: readonly Unusable[]
  /** The expired or unauthorized numbers that the counter skips to reach the drawn number. */
  readonly skipped: readonly Unusable[]
}

/**
 * A function that chooses the next free (returned) number to issue between `from` and `to`. It returns undefined if it
 * chooses none.
 */
type FreeNumberChooser = (from: string, to: string) => string | undefined

export interface NoAuthorizedNumber {
  readonly cause: 'rangeExpired' | 'rangeExhausted'
  /** The day on which the next authorized range becomes valid, if that day is in the future. */
  readonly opensOn?: string
}

/**
 * Chooses the next number of a counter that has authorized ranges: a free (returned) number of a valid range, by
 * default the smallest, or else a new number. Returns the cause if no number can be issued.
 *
 * @param next the first number that the counter has not issued yet; undefined if the counter has run out of numbers
 */
export function draw(
  authorization: Pick<Authorization, 'ranges'>,
  {
    next,
    isNew,
    free,
    day,
    choose = (from, to) => free?.firstIn(from, to),
  }: {
    next: string | undefined
    isNew: boolean
    free: FreeNumbers | undefined
    day: string
    choose?: FreeNumberChooser
  },
): Drawn | NoAuthorizedNumber {
  const ranges = withLocalRanges(authorization.ranges)
  const freeLost = free === undefined ? [] : expiredFree(ranges, free, day)
  const back = firstUsable(ranges, day, choose)
  if (back !== undefined) return { ...back, isFree: true, freeLost, skipped: [] }
  const skipped: Unusable[] = []
  let at = next
  let isExpired = false
  for (const range of ranges) {
    if (at === undefined) break
    if (at > range.to) continue
    const isElsewhere = range.site !== undefined
    if (range.validFrom > day && !isElsewhere) return { cause: 'rangeExhausted', opensOn: range.validFrom }
    if (at < range.from) {
      // A new counter records no gap for the numbers before its first authorized range, because they never belonged to
      // this counter.
      if (!isNew || skipped.length > 0) {
        const to = advance(at, countBetween(at, range.from, 'decimal') - 2n, 'decimal')!
        skipped.push({ from: at, to, kind: 'unauthorized', why: gapReasons.unauthorized })
      }
      at = range.from
    }
    if (isElsewhere) {
      if (!isNew || skipped.length > 0)
        skipped.push({ from: at, to: range.to, kind: 'unauthorized', why: gapReasons.ofSite(range.site) })
      at = successor(range.to, 'decimal')
      continue
    }
    if (range.validUntil >= day) return { value: at, prefix: range.prefix, isFree: false, freeLost, skipped }
    skipped.push({ from: at, to: range.to, kind: 'expired', why: gapReasons.expired(range) })
    isExpired = true
    at = successor(range.to, 'decimal')
  }
  return { cause: isExpired ? 'rangeExpired' : 'rangeExhausted' }
}

function expiredFree(ranges: readonly AuthorizedRange[], free: FreeNumbers, day: string): Unusable[] {
  const lost: Unusable[] = []
  for (const range of ranges) {
    if (range.validUntil >= day || range.site !== undefined) continue
    for (const [from, to] of free.ranges()) {
      const [first, last] = [from > range.from ? from : range.from, to < range.to ? to : range.to]
      if (first <= last) lost.push({ from: first, to: last, kind: 'expired', why: gapReasons.expired(range) })
    }
  }
  return lost
}

/**
 * Returns the first free (returned) number that `choose` picks from the local cluster's authorized ranges that are
 * valid on `day`; undefined if there is none. A free number outside all ranges stays free, because the tax authority
 * may still turn out to have authorized it, or an administrator may declare it as a gap.
 */
function firstUsable(
  ranges: readonly AuthorizedRange[],
  day: string,
  choose: FreeNumberChooser,
): Pick<Drawn, 'value' | 'prefix'> | undefined {
  for (const { from, to, prefix, site, validFrom, validUntil } of ranges) {
    if (site !== undefined || validFrom > day || validUntil < day) continue
    const value = choose(from, to)
    if (value !== undefined) return { value, prefix }
  }
  return undefined
}

export function rangeOf({ ranges }: Authorization, value: string): AuthorizedRange | undefined {
  return ranges.find(({ from, to }) => from <= value && value <= to)
}
