import type { Gap } from './lists.ts'

// Gaps (document numbers that were never used) must be declared to the tax authority. In Brazil, the deadline is the
// 10th of the following month.

const SETTLED_FILING_STATES: ReadonlySet<string> = new Set(['accepted', 'filed', 'used'])

/**
 * Returns true if a numbering gap must still be declared to the tax authority. Numbers outside the authorized ranges
 * could never be issued, so they need no declaration.
 */
export const isToFile = ({ mustFile, kind, filing }: Pick<Gap, 'mustFile' | 'kind' | 'filing'>): boolean =>
  mustFile && kind !== 'unauthorized' && !SETTLED_FILING_STATES.has(filing?.state ?? '')

/**
 * Returns true if a numbering gap should be listed as open. That includes numbers that were issued but are on no
 * document, unless their sequence is exempt from declarations. Without `mustFile`, such a gap has no deadline and
 * raises no alarm.
 */
export const isOpenGap = (gap: Gap): boolean =>
  isToFile({ ...gap, mustFile: gap.mustFile || (gap.kind === 'declared' && gap.withheld !== 'exempt') })

/** Returns why a gap must not be exported for a declaration. During an upgrade, a leader of 0.6.0 does not say that. */
export const withheldOf = (gap: Pick<Gap, 'kind' | 'filing' | 'withheld'>): Gap['withheld'] =>
  gap.withheld ?? ((gap.kind === 'lost' || gap.kind === 'jump') && !gap.filing ? 'unknown' : undefined)

/**
 * Returns the real state of a number that lies in a gap record. The cluster reports `gap` for all such numbers, even
 * for those that were recorded as used after a restore.
 */
export function stateInGap({
  kind,
  filing,
}: Pick<Gap, 'filing'> & { readonly kind: string }): 'twice' | 'confirmed' | 'unknown' | 'gap' {
  if (filing?.code === 'twice') return 'twice'
  if (filing?.state === 'used') return 'confirmed'
  return kind === 'lost' && filing === undefined ? 'unknown' : 'gap'
}

type Dated = Pick<Gap, 'wallMs' | 'utcOffsetMinutes'>

/**
 * Returns noon of the last day for declaring a gap to the tax authority: the 10th of the following month. Months follow
 * the time zone of the sequence, because most servers run in UTC.
 */
export function dueMs({ wallMs, utcOffsetMinutes }: Dated): number {
  const offsetMs = utcOffsetMinutes * 60_000
  const at = new Date(wallMs + offsetMs)
  return Date.UTC(at.getUTCFullYear(), at.getUTCMonth() + 1, 10, 12) - offsetMs
}

/** The time from noon of a deadline's last day, which `dueMs` returns, to the end of that day. */
const halfDayMs = 12 * 3_600_000

export const isOverdue = (gap: Dated, nowMs: number): boolean => dueMs(gap) + halfDayMs <= nowMs

export interface GapsDue {
  readonly count: number
  /** The number of undeclared gaps whose deadline at the tax authority has passed. */
  readonly overdue: number
  /** The earliest upcoming deadline for declaring a gap to the tax authority, or 0 if there is none. */
  readonly nextMs: number
}

export function gapsDue(gaps: readonly Gap[], nowMs: number): GapsDue {
  const open = gaps.filter(isToFile)
  const coming = open.filter((gap) => !isOverdue(gap, nowMs)).map(dueMs)
  return {
    count: open.length,
    overdue: open.length - coming.length,
    nextMs: coming.length === 0 ? 0 : coming.reduce((first, day) => Math.min(first, day)),
  }
}

export function joinGapsDue(one: GapsDue, other: GapsDue): GapsDue {
  return {
    count: one.count + other.count,
    overdue: one.overdue + other.overdue,
    nextMs: Math.min(one.nextMs || other.nextMs, other.nextMs || one.nextMs),
  }
}
