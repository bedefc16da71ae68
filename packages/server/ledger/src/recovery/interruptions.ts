import type { Core, Interruption, Service } from '../core.ts'
import type { Session } from '../graph.ts'
import type { Duty } from '../operation.ts'
import { DONE } from '../result.ts'

// Records the interruptions of this cluster: the times in which it did not serve. To tell a copy of the cluster from a
// loss of data, `copies.ts` compares them with the interruptions of the other cluster that a client has used.

/**
 * The longest normal time between two log entries. A leader writes more often, so a larger step of the wall clock means
 * an outage, or that the clock was set.
 */
export const ENTRY_GAP_MS_MAX = 30_000

const INTERRUPTIONS_MAX = 100
/**
 * The largest time that fits into the six bytes of a mark (the signed record of the cluster's progress that clients
 * keep).
 */
const TIME_MS_MAX = 2 ** 48 - 1

/**
 * Returns a new record of the cluster's interruptions. Its first item is an interruption of zero length, so that the
 * cluster and all its later copies have one item in common.
 */
export function newServiceRecord(wallMs: number): Service {
  return { interruptions: [interruptionOf(wallMs, wallMs)], copies: [] }
}

export function isEntryGap(beforeMs: number, wallMs: number): boolean {
  return Math.abs(wallMs - beforeMs) > ENTRY_GAP_MS_MAX
}

/** Records an interruption: the cluster did not serve between the previous log entry and the current one. */
export function noteInterruption(core: Core): void {
  const { interruptions = [] } = core.lineage?.service ?? {}
  const interruption = interruptionOf(core.wallMsBefore, core.wallMs)
  if (interruptions.at(-1)?.startMs === interruption.startMs) return
  changeServiceRecord(core, { interruptions: [...interruptions, interruption].slice(-INTERRUPTIONS_MAX) })
}

/** Returns true if the cluster has served without an interruption from `wallMs` until now. */
export function hasServedSince({ lineage }: Core, wallMs: number): boolean {
  return lineage?.service.interruptions.every(({ startMs }) => startMs < wallMs) === true
}

export function noteResumedSession(core: Core, { openedMs }: Session): void {
  const { interruptions = [] } = core.lineage?.service ?? {}
  const last = interruptions.at(-1)
  if (last === undefined || last.isSurvived || Math.floor(openedMs) > last.stopMs) return
  changeServiceRecord(core, { interruptions: [...interruptions.slice(0, -1), { ...last, isSurvived: true }] })
}

export const clusterCutOff: Duty<'cluster.cutOff'> = ({ core, sessions }) => {
  if (!hasProduction(sessions.table.values()) && openCutOff(core) === undefined)
    changeServiceRecord(core, { cutOff: { fromMs: core.wallMs } })
  return DONE
}

export function noteOpenedSession(core: Core, { installation }: Session): void {
  const cutOff = openCutOff(core)
  if (cutOff !== undefined && installation === 'production')
    changeServiceRecord(core, { cutOff: { ...cutOff, toMs: core.wallMs } })
}

export function hasProduction(sessions: Iterable<Session>): boolean {
  for (const { installation, isKeeper } of sessions)
    if (installation === 'production' && !isKeeper) return true
  return false
}

/**
 * Updates the record of the cluster's interruptions and known copies. Does nothing until the duty `marks.begun` has
 * created that record.
 */
export function changeServiceRecord(core: Core, change: Partial<Service>): void {
  const { lineage } = core
  if (lineage !== undefined) core.lineage = { ...lineage, service: { ...lineage.service, ...change } }
}

function openCutOff({ lineage }: Core): Service['cutOff'] {
  const cutOff = lineage?.service.cutOff
  return cutOff?.toMs === undefined ? cutOff : undefined
}

function interruptionOf(stopMs: number, startMs: number): Interruption {
  const fitted = (wallMs: number) => Math.min(Math.max(0, Math.floor(wallMs)), TIME_MS_MAX)
  return { stopMs: fitted(stopMs), startMs: fitted(startMs) }
}
