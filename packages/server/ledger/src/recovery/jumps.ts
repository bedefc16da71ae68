import type { RowEntry } from '../rows.ts'
import type { State } from '../state.ts'
import { numberOf } from './incarnation.ts'

/**
 * The fixed amounts by which a restore raises Raft terms, fencing tokens and ids, so that no value is given out twice.
 * The values listed in `RATES` are normally derived from the time of the restore instead, and jump by these amounts
 * only if that would not raise them.
 */
export const JUMPS = {
  term: 1_000_000,
  /** The jump of fencing tokens in a restore. It covers one year at 35,000 tokens per second. */
  token: 2 ** 40,
  order: 2 ** 40,
  revision: 2 ** 40,
  session: 2 ** 32,
  /** The jumps of member ids and of the license rules' version are small, because administrators see these values. */
  memberId: 10,
  rulesVersion: 1_000,
} as const

/**
 * The average number of tokens, order numbers, revisions and session ids that a cluster may use per second. A restore
 * in second N (since 2020) sets each of these counters to N times its rate. A real cluster uses fewer values, so a
 * restore starts above all values given out before, even those that its backup does not contain. Order numbers are also
 * the ids of reservations. Session ids must fit into 48 bits on the wire.
 */
export const RATES = { token: 250_000, order: 250_000, revision: 250_000, session: 10_000 } as const

export type TimedCounter = keyof typeof RATES

const timedCounters = Object.keys(RATES) as readonly TimedCounter[]

/**
 * The origin of the seconds from which a restore derives tokens and ids. With this origin, fencing tokens have at most
 * 15 digits until the year 2146.
 */
const EPOCH_MS = Date.UTC(2020, 0, 1)

/**
 * The latest possible time of a restore, in seconds since 2020: the year 2336. After a restore until then, tokens and
 * ids remain safe integers for five more centuries.
 */
export const RESTORE_SECOND_MAX = 10_000_000_000

/** The largest difference between the clocks of two machines that is tolerated before one clock counts as wrong. */
const SKEW_MS = 3_600_000

/**
 * The time for which a cluster is assumed to have served after the last entry of its backup, if the clocks are not
 * reliable: 51 days.
 */
const UNKNOWN_SECONDS = Math.ceil(JUMPS.token / RATES.token)

/**
 * A state of the cluster that is available on the machine that runs a restore: a backup, a data directory, or only the
 * name of an incarnation (life of the cluster between two restores).
 */
export interface KnownState {
  readonly incarnation: string
  readonly rows?: readonly RowEntry[]
  /** The wall-clock time of the last log entry in this state of the cluster. */
  readonly wallMs?: number
}

/**
 * Returns the time of a restore, in seconds since 2020. The restored cluster derives its incarnation number, fencing
 * tokens and ids from this value. If a known state of the cluster is ahead of the clock, because one of the clocks was
 * wrong, the value continues from that state instead.
 */
export function restoreSecond(wallMs: number, known: readonly KnownState[]): number {
  return 1 + Math.max(1, secondsOf(wallMs - EPOCH_MS), ...known.map((state) => reachedBy(state, wallMs)))
}

/**
 * Raises fencing tokens, ids, revisions and the version of the license rules above all values that lost log entries may
 * have given out.
 */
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

/**
 * Returns true if the clock time `wallMs` is more than the tolerated skew before `stateMs`, the time of the last log
 * entry in a stored state.
 */
export function isClockBehind(wallMs: number, stateMs: number): boolean {
  return wallMs < stateMs - SKEW_MS
}

/**
 * Estimates how far the tokens and ids of a stored state may have grown by now, if its cluster continued to serve. The
 * result is in seconds since 2020, the unit from which a restore derives new tokens and ids.
 */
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
