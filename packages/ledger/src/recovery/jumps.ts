import type { RowEntry } from '../rows.ts'
import type { State } from '../state.ts'
import { numberOf } from './incarnation.ts'

/** The distance that values jump in a restore, if they do not follow the clock. */
export const JUMPS = {
  term: 1_000_000,
  /** A year with 35,000 values a second. */
  token: 2 ** 40,
  order: 2 ** 40,
  revision: 2 ** 40,
  session: 2 ** 32,
  /** Administrators see these two. */
  memberId: 10,
  rulesVersion: 1_000,
} as const

/**
 * A restore in second N begins these counters at N times their rate. A cluster uses fewer values on average, so no counter
 * overtakes the clock. So a restore begins above every earlier incarnation, also above those that its backup never saw.
 * Orders are also the ids of reservations. Sessions travel in 48 bits.
 */
export const RATES = { token: 250_000, order: 250_000, revision: 250_000, session: 10_000 } as const

export type TimedCounter = keyof typeof RATES

const timedCounters = Object.keys(RATES) as readonly TimedCounter[]

/** Second 0. Tokens have at most 15 digits until the year 2146. */
const EPOCH_MS = Date.UTC(2020, 0, 1)

/** In the year 2336. A restore until then leaves each counter five more centuries of exact integers. */
export const RESTORE_SECOND_MAX = 10_000_000_000

/** Clocks of two machines may differ by this much before one of them counts as wrong. */
const SKEW_MS = 3_600_000

/** The time that a state is taken to have served after its last entry, if the clock cannot tell: 51 days. */
const UNKNOWN_SECONDS = Math.ceil(JUMPS.token / RATES.token)

/** A state of the cluster that the restoring machine knows: a backup, a directory, or only the name of an incarnation. */
export interface KnownState {
  readonly incarnation: string
  readonly rows?: readonly RowEntry[]
  /** The wall clock at its last entry. */
  readonly wallMs?: number
}

/**
 * The second of a restore: the number of its incarnation, and the base of its counters. It follows the clock. If a known
 * state is ahead of the clock, because one of the clocks was wrong, it continues from that state instead.
 */
export function restoreSecond(wallMs: number, known: readonly KnownState[]): number {
  return 1 + Math.max(1, secondsOf(wallMs - EPOCH_MS), ...known.map((state) => reachedBy(state, wallMs)))
}

/** Raises all counters above the values that lost entries may have given out. */
export function jumpCounters(
  { core, licenses }: State,
  { second = 0, by }: { readonly second?: number; readonly by: string },
): void {
  for (const counter of timedCounters) {
    const timed = second * RATES[counter]
    core[counter] = timed > core[counter] ? timed : core[counter] + JUMPS[counter]
  }
  core.memberId += JUMPS.memberId
  const { book } = licenses
  const { version, rules, usageDays } = book
  if (version > 0) book.replace(core, { version: version + JUMPS.rulesVersion, rules, usageDays, by })
}

/** Whether a clock that shows `wallMs` contradicts a state whose last entry is of `stateMs`. */
export function isClockBehind(wallMs: number, stateMs: number): boolean {
  return wallMs < stateMs - SKEW_MS
}

/** The second that the state may have reached by now, if it went on serving. */
function reachedBy({ incarnation, rows = [], wallMs: stateMs = 0 }: KnownState, wallMs: number): number {
  const core = rows.find(({ key }) => key === 'x')?.value as Record<TimedCounter, number> | undefined
  if (core === undefined) return numberOf(incarnation)
  const used = timedCounters.map((counter) => Math.ceil(core[counter] / RATES[counter]))
  const isTimeKnown = stateMs >= EPOCH_MS && !isClockBehind(wallMs, stateMs)
  const since = isTimeKnown ? Math.max(0, secondsOf(wallMs - stateMs)) : UNKNOWN_SECONDS
  return Math.max(numberOf(incarnation), ...used) + since
}

function secondsOf(ms: number): number {
  return Math.floor(ms / 1_000)
}
