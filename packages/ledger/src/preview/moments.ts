import { HOUR_MS } from '../license/hours.ts'
import type { Licenses } from '../license/licenses.ts'
import type { Scratch } from './scratch.ts'
import type { Steps } from './types.ts'

const HORIZON_MS = 5 * 366 * 24 * HOUR_MS

/** From here on the ledger decides by other terms. */
export interface Moment {
  readonly timeMs: number
  readonly calendarMs: number
  /** No key is valid. */
  readonly isClosed: boolean
}

/** Now, and each later moment at which keys or units begin or end. The ledger's own timers find them. */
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

/** Whether a later gap between two keys begins at this index, and is the same without the change. */
export function isOldGap(moments: readonly Moment[], at: number, before: readonly Moment[]): boolean {
  const { isClosed, calendarMs } = moments[at]!
  const endIn = (all: readonly Moment[]): number | undefined =>
    all.find((each) => !each.isClosed && each.calendarMs > calendarMs)?.calendarMs
  const wasClosed = before.some((each) => each.isClosed && each.calendarMs === calendarMs)
  return at > 0 && isClosed && wasClosed && endIn(moments) === endIn(before)
}

/** When the last key ends. */
export function endOf(moments: readonly Moment[]): number {
  const last = moments.at(-1)!
  return last.isClosed ? last.calendarMs : Number.POSITIVE_INFINITY
}
