import { HOUR_MS } from '../license/hours.ts'
import type { Licenses } from '../license/licenses.ts'
import type { Scratch } from './scratch.ts'
import type { Steps } from './types.ts'

const HORIZON_MS = 5 * 366 * 24 * HOUR_MS

/** A point in time at which the license key in force, or the number of available units, changes. */
export interface Moment {
  readonly timeMs: number
  readonly calendarMs: number
  /** True if no license key is valid from this moment on. */
  readonly isClosed: boolean
}

/**
 * Returns the current moment, and each moment in the next five years at which license keys or units begin or end. It
 * finds them by firing the timers of the preview's temporary ledger.
 */
export function* momentsOf(scratch: Scratch): Steps<Moment[]> {
  const { core, licenses } = scratch.state
  const { validity } = licenses
  const lastMs = core.timeMs + HORIZON_MS
  const moments: Moment[] = []
  let before: readonly unknown[] = []
  let timeMs: number | undefined = core.timeMs
  for (; timeMs !== undefined && timeMs <= lastMs; timeMs = core.timers.nextDeadlineMs()) {
    scratch.advance(timeMs)
    const isClosed = validity.refusal() !== undefined
    const offer = isClosed ? [validity.refusal()] : offerOf(licenses)
    if (offer.some((part, at) => part !== before[at]))
      moments.push({ timeMs, calendarMs: Math.round(validity.nowMs()), isClosed })
    before = offer
    yield
  }
  return moments
}

function offerOf({ validity, catalog }: Licenses): readonly unknown[] {
  return [validity.key?.serial, ...catalog.poolList.map(({ total }) => total)]
}

/**
 * Returns true if the moment at index `at` begins a future period without a valid license key, and the same period
 * exists without the previewed change.
 */
export function isOldGap(moments: readonly Moment[], at: number, before: readonly Moment[]): boolean {
  const { isClosed, calendarMs } = moments[at]!
  const endIn = (all: readonly Moment[]): number | undefined =>
    all.find((each) => !each.isClosed && each.calendarMs > calendarMs)?.calendarMs
  const wasClosed = before.some((each) => each.isClosed && each.calendarMs === calendarMs)
  return at > 0 && isClosed && wasClosed && endIn(moments) === endIn(before)
}

/**
 * Returns the time at which the last license key ends, or infinity if a key is still valid at the last of the moments.
 */
export function endOf(moments: readonly Moment[]): number {
  const last = moments.at(-1)!
  return last.isClosed ? last.calendarMs : Number.POSITIVE_INFINITY
}
