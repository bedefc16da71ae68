import type { Core, Interruption, Service } from '../core.ts'
import type { Duty } from '../operation.ts'
import { DONE } from '../result.ts'
import { changeService, ENTRY_GAP_MS_MAX, isEntryGap } from './interruptions.ts'

// A mark outside this history proves that there is a second one. That is a loss, unless the second one began with an
// interruption and ran while this one served (docs/internals/numbers.md). Whatever is unclear counts as a loss.

/** A machine restarts within this time. In a longer interruption, the ERP may have been moved to the copy. */
const RESTART_MS_MAX = 900_000
/** Two starts from one state show about the same time if the clock of the second has gone back with its machine. */
const SAME_START_MS = 60_000
const COPIES_MAX = 20

/** What a mark says of the history that made it. */
export interface OtherHistory {
  readonly index: number
  readonly wallMs: number
  /** Its last ones, the oldest first. Empty below feature level 7. */
  readonly interruptions: readonly Interruption[]
}

/** Whether a mark that is not part of this history comes from a copy that ran beside it. */
export function isOfCopy(core: Core, mark: OtherHistory, nowMs: number): boolean {
  const service = core.lineage?.service
  if (service === undefined) return false
  if (isKnown(service, mark.interruptions.at(-1)?.startMs, mark.index)) return true
  const { own, other } = sinceCommon(service.interruptions, mark.interruptions)
  const [fork] = other
  if (fork === undefined) return false
  if (isEntryGap(core.wallMs, nowMs)) own.push({ stopMs: core.wallMs, startMs: nowMs })
  const moments = [...other.map(({ startMs }) => startMs), mark.wallMs]
  if (wasCutOff(service, fork, moments, nowMs)) return false
  if (own.length > 0) return hasServedAt(moments, { own, fork, nowMs })
  // The other clock does not matter: a copy cannot have run longer since the fork than its original. A cluster that went back
  // with its memory and its clock has no interruption either, but it has run for a shorter time.
  const pausedMs = other.reduce((sum, interruption) => sum + lengthOf(interruption), 0)
  return mark.wallMs - pausedMs <= nowMs
}

/** The verdict is kept, because a gateway shows a mark to each new leader, and a later outage would make it unclear. */
export const clusterCopyUsed: Duty<'cluster.copyUsed'> = ({ core, history }, { client, startMs, index }) => {
  const service = core.lineage?.service
  if (service === undefined || isKnown(service, startMs, index)) return DONE
  const others = service.copies.filter((copy) => copy.startMs !== startMs)
  changeService(core, { copies: [...others, { startMs, index }].slice(-COPIES_MAX) })
  history.write('cluster.copyUsed', { name: client })
  return DONE
}

function isKnown({ copies }: Service, startMs: number | undefined, index: number): boolean {
  return copies.some((copy) => copy.startMs === startMs && index <= copy.index)
}

/** The interruptions of each history after the last one that both know. Both are empty if there is no such one. */
function sinceCommon(own: readonly Interruption[], other: readonly Interruption[]) {
  const ownIndexOf = ({ stopMs, startMs }: Interruption) =>
    own.findLastIndex((one) => one.stopMs === stopMs && one.startMs === startMs)
  const common = other.findLastIndex((one) => ownIndexOf(one) >= 0)
  if (common < 0) return { own: [], other: [] }
  return { own: own.slice(ownIndexOf(other[common]!) + 1), other: other.slice(common + 1) }
}

function wasCutOff(
  { cutOff }: Service,
  fork: Interruption,
  moments: readonly number[],
  nowMs: number,
): boolean {
  if (cutOff === undefined) return false
  const { fromMs, toMs = nowMs } = cutOff
  if (toMs < fork.stopMs) return false
  return !isInOrder([fork.stopMs, ...moments, nowMs]) || moments.some((ms) => isInOrder([fromMs, ms, toMs]))
}

/**
 * Both histories were interrupted, so only the clocks can tell whether the other one served in place of this one.
 *
 * @param moments the starts of the other history, and its mark
 */
function hasServedAt(
  moments: readonly number[],
  { own, fork, nowMs }: { own: readonly Interruption[]; fork: Interruption; nowMs: number },
): boolean {
  // This also fails if this history stopped first: then it is the copy, whatever its clock shows.
  const ownTimes = own.flatMap(({ stopMs, startMs }) => [stopMs, startMs])
  if (![ownTimes, moments].every((times) => isInOrder([fork.stopMs, ...times, nowMs]))) return false
  const markMs = moments.at(-1)!
  return !own.some((interruption) => {
    const { stopMs, startMs, isSurvived } = interruption
    const untilMs = stopMs === fork.stopMs && !isSurvived ? startMs + SAME_START_MS : startMs
    const coversMoment = moments.some((ms) => isInOrder([stopMs, ms, untilMs]))
    const isLongOverlap = lengthOf(interruption) > RESTART_MS_MAX && stopMs < markMs && startMs > fork.startMs
    // If a clock was behind until then, the whole other history lies in this interruption.
    const couldHideAll = lengthOf(interruption) > Math.max(ENTRY_GAP_MS_MAX, markMs - fork.stopMs)
    return coversMoment || isLongOverlap || couldHideAll
  })
}

function isInOrder(times: readonly number[]): boolean {
  return times.every((ms, at) => ms >= (times[at - 1] ?? ms))
}

function lengthOf({ stopMs, startMs }: Interruption): number {
  return startMs - stopMs
}
