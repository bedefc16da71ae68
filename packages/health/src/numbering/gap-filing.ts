import type { Gap } from './lists.ts'

// What a tax authority must hear of numbers that were never used. In Brazil: until the 10th of the month after.

const done: ReadonlySet<string> = new Set(['accepted', 'filed', 'used'])

/** Somebody must still declare it. Nobody could issue unauthorized numbers, so no authority waits for them. */
export const isToFile = ({ mustFile, kind, filing }: Pick<Gap, 'mustFile' | 'kind' | 'filing'>): boolean =>
  mustFile && kind !== 'unauthorized' && !done.has(filing?.state ?? '')

/** A number that was issued and is on no document stays in sight. Without `mustFile`, it has no deadline and raises no alarm. */
export const isOpenGap = (gap: Gap): boolean =>
  isToFile({ ...gap, mustFile: gap.mustFile || (gap.kind === 'declared' && !gap.isExempt) })

/** The cluster says `gap` also of numbers that were recorded as used after a restore. */
export function stateInGap({
  kind,
  filing,
}: Pick<Gap, 'filing'> & { readonly kind: string }): 'twice' | 'confirmed' | 'unknown' | 'gap' {
  if (filing?.code === 'twice') return 'twice'
  if (filing?.state === 'used') return 'confirmed'
  return kind === 'lost' && filing === undefined ? 'unknown' : 'gap'
}

type Dated = Pick<Gap, 'wallMs' | 'utcOffsetMinutes'>

/** The last day, at noon. Months are those of the sequence: servers mostly have the time of Greenwich. */
export function dueMs({ wallMs, utcOffsetMinutes }: Dated): number {
  const offsetMs = utcOffsetMinutes * 60_000
  const at = new Date(wallMs + offsetMs)
  return Date.UTC(at.getUTCFullYear(), at.getUTCMonth() + 1, 10, 12) - offsetMs
}

/** The last day ends half a day after its noon. */
const halfDayMs = 12 * 3_600_000

export const isOverdue = (gap: Dated, nowMs: number): boolean => dueMs(gap) + halfDayMs <= nowMs

export interface GapsDue {
  readonly count: number
  /** Of these, how many should have been declared by now. */
  readonly overdue: number
  /** The next last day; 0 without a gap. */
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
