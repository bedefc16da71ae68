import type { Topic } from '@tranca/health'
import type { Target } from './settings.ts'

/** Something that is wrong now. */
export interface Trouble {
  /** The same for the same trouble, although its figures change. */
  readonly key: string
  readonly severity: 'warn' | 'bad'
  readonly text: string
  /** Absent in the memory of an older release. */
  readonly topic?: Topic
}

interface Known extends Trouble {
  readonly sinceMs: number
  readonly isTold: boolean
  /** It is over, and nobody has been told so yet. */
  readonly isOver: boolean
}

/** What one target has been told, and what it may hear of soon. */
export type Memory = readonly Known[]

export interface News {
  readonly begun: readonly Trouble[]
  readonly over: readonly Trouble[]
  /** What to remember when the news has arrived, and when it has not. */
  readonly told: Memory
  readonly untold: Memory
}

export interface Now {
  readonly nowMs: number
  /** Of the day, as people count it. */
  readonly minute: number
  readonly afterMinutes: number
  /** Whether a trouble that is not found now may still be there. It is then neither new nor over. */
  readonly isUndecided?: (trouble: Trouble) => boolean
}

/** Each trouble is told once, when it has lasted a while; and once that it is over. */
export function newsFor(target: Target, memory: Memory, troubles: readonly Trouble[], now: Now): News {
  const heard = troubles.filter(({ severity }) => severity === 'bad' || target.from === 'warn')
  const current = heard.map((trouble): Known => {
    const known = memory.find(({ key }) => key === trouble.key)
    // The clock may have been ahead when it began.
    const sinceMs = Math.min(known?.sinceMs ?? now.nowMs, now.nowMs)
    // A warning that has become bad is news again.
    const isTold = known?.isTold === true && (known.severity === 'bad' || trouble.severity === 'warn')
    return { ...trouble, sinceMs, isTold, isOver: false }
  })
  const missing = memory.filter((known) => heard.every(({ key }) => key !== known.key))
  const undecided = missing.filter((known) => !known.isOver && now.isUndecided?.(known))
  const over = missing
    .filter((known) => known.isTold && !undecided.includes(known))
    .map((known): Known => ({ ...known, isOver: true }))
  const isQuiet = target.quiet !== undefined && isWithin(now.minute, target.quiet)
  const mayTell = ({ severity }: Trouble) => severity === 'bad' || !isQuiet
  const isNew = (known: Known) =>
    !known.isTold && mayTell(known) && now.nowMs - known.sinceMs >= now.afterMinutes * 60_000
  return {
    begun: current.filter(isNew),
    over: over.filter(mayTell),
    told: [
      ...current.map((known) => (isNew(known) ? { ...known, isTold: true } : known)),
      ...undecided,
      ...over.filter((known) => !mayTell(known)),
    ],
    untold: [...current, ...undecided, ...over],
  }
}

/** @param range such as `22:00-07:00`, which goes past midnight */
function isWithin(minute: number, range: string): boolean {
  const [from = 0, to = 0] = range.split('-').map((time) => {
    const [hours = 0, minutes = 0] = time.split(':').map(Number)
    return hours * 60 + minutes
  })
  return from <= to ? minute >= from && minute < to : minute >= from || minute < to
}
