import type { Core, Interruption, Service } from '../core.ts'
import type { Duty } from '../operation.ts'
import { DONE } from '../result.ts'
import { changeServiceRecord, ENTRY_GAP_MS_MAX, isEntryGap } from './interruptions.ts'

// A mark is a signed record of how far the cluster has come, which a client shows when it reconnects. A mark that is
// not in this cluster's log proves that a second history exists. The second history is a harmless copy if it began with
// an interruption and ran while this cluster served (docs/internals/numbers.md). In all other cases, also unclear ones,
// this cluster is assumed to have lost data.

/**
 * The longest interruption of the cluster that counts as a restart of its machines. During a longer one, the ERP may
 * have been moved to a copy of the cluster.
 */
const RESTART_MS_MAX = 900_000
/**
 * The margin within which the start times of the cluster and of its copy count as the same. Two starts from one
 * snapshot show about the same time if the snapshot also sets the machine's clock back.
 */
const SAME_START_MS = 60_000
const COPIES_MAX = 20

/**
 * The facts that a mark (a signed record of a cluster's progress, shown by a client) contains about the cluster that
 * signed it.
 */
export interface OtherHistory {
  readonly index: number
  readonly wallMs: number
  /**
   * The latest interruptions (times without service) of the cluster that signed the mark, the oldest first. Empty in
   * marks that earlier releases signed.
   */
  readonly interruptions: readonly Interruption[]
}

/**
 * Returns true if a mark (a signed record of a cluster's progress) that is not in this cluster's log comes from a copy
 * that ran at the same time as this cluster. False means that this cluster may have lost data.
 */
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
  // Decide whether the other cluster, which a client has used, is a copy of this one, when only the other cluster was
  // interrupted. It is a copy if it has not run longer than this cluster since the two diverged, so subtract its
  // interruptions from its clock. The comparison is needed because a cluster that was reset to a snapshot of its memory
  // and clock records no interruption either. That cluster has run for a shorter time than the history that it has
  // lost.
  const pausedMs = other.reduce((sum, interruption) => sum + lengthOf(interruption), 0)
  return mark.wallMs - pausedMs <= nowMs
}

/**
 * Records that a client has shown a mark (a signed record of progress) from a copy of this cluster. The decision is
 * stored, because a gateway shows the same mark to each new leader, and after a later outage the mark could be mistaken
 * for proof of lost data.
 */
export const clusterCopyUsed: Duty<'cluster.copyUsed'> = ({ core, history }, { client, startMs, index }) => {
  const service = core.lineage?.service
  if (service === undefined || isKnown(service, startMs, index)) return DONE
  const others = service.copies.filter((copy) => copy.startMs !== startMs)
  changeServiceRecord(core, { copies: [...others, { startMs, index }].slice(-COPIES_MAX) })
  history.write('cluster.copyUsed', { name: client })
  return DONE
}

function isKnown({ copies }: Service, startMs: number | undefined, index: number): boolean {
  return copies.some((copy) => copy.startMs === startMs && index <= copy.index)
}

/**
 * Returns the interruptions of this cluster and of the other cluster that follow the last interruption they have in
 * common. Both lists are empty if they have none in common.
 */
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
 * Returns true if, by the clocks, this cluster was serving while the other cluster ran, so the other one did not
 * replace it. Only the clocks can show that when both clusters were interrupted.
 *
 * @param moments the times at which the other cluster started, followed by the time of the mark (signed record of
 *   progress) that its client showed
 */
function hasServedAt(
  moments: readonly number[],
  { own, fork, nowMs }: { own: readonly Interruption[]; fork: Interruption; nowMs: number },
): boolean {
  // Another cluster has diverged from this one at `fork.stopMs`. Check that none of this cluster's interruptions
  // (`own`) began before that time. If this cluster stopped first, it is itself the copy, whatever its clock shows.
  const ownTimes = own.flatMap(({ stopMs, startMs }) => [stopMs, startMs])
  if (![ownTimes, moments].every((times) => isInOrder([fork.stopMs, ...times, nowMs]))) return false
  const markMs = moments.at(-1)!
  return !own.some((interruption) => {
    const { stopMs, startMs, isSurvived } = interruption
    const untilMs = stopMs === fork.stopMs && !isSurvived ? startMs + SAME_START_MS : startMs
    const coversMoment = moments.some((ms) => isInOrder([stopMs, ms, untilMs]))
    const isLongOverlap = lengthOf(interruption) > RESTART_MS_MAX && stopMs < markMs && startMs > fork.startMs
    // If an interruption of this cluster is longer than the other cluster has existed, the other cluster may have run
    // entirely within it, with a clock that was behind.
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
