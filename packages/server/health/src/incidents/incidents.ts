import { endOf, isInRange, type TimelineEntry, type TimelineRange, timelineOf } from '../timeline.ts'
import { isPlanned } from './planned.ts'
import { stopOf } from './stops.ts'

type History = Parameters<typeof timelineOf>[0]

/**
 * Entries of the cluster's history that are at most this far apart are attributed to the same fault. In 30 seconds, the
 * periodic health check runs twice.
 */
const NEAR_MS = 30_000

/** One fault of the cluster, with all timeline entries that it has caused. */
export interface Incident {
  readonly atMs: number
  /** The time at which the incident ended. Absent while it lasts. */
  readonly untilMs?: number
  readonly isLasting?: true
  readonly severity: 'warn' | 'bad'
  /** True if the incident was caused on purpose, by draining a member or by `tranca drill`, and did no harm. */
  readonly isPlanned?: true
  /** The entries of the incident, the oldest first. */
  readonly entries: readonly TimelineEntry[]
}

/**
 * Groups the faults in the cluster's history into incidents, and returns the latest first.
 *
 * 1. Outages that overlap are one incident. An outage is a stop of a service, or the absence of a member.
 * 2. Every other entry, such as an election, a warning or a refusal, joins the nearest outage within 30 seconds.
 * 3. The remaining entries are one incident if they begin within 30 seconds.
 *
 * A member may be away for days, so the time between the beginning and the end of an absence counts only for another
 * absence.
 */
export function incidentsOf(history: History, range: TimelineRange = {}): Incident[] {
  const entries = timelineOf(history, { onlyFaults: true }).reverse()
  let withOutage: TimelineEntry[][] = []
  for (const outage of entries.filter(isOutage)) {
    const joined = withOutage.filter((group) => group.some((earlier) => overlaps(earlier, outage)))
    withOutage = [...withOutage.filter((group) => !joined.includes(group)), [...joined.flat(), outage]]
  }
  const periods = withOutage.flatMap((group) => group.flatMap(periodsOf).map((one) => ({ ...one, group })))
  const withoutOutage: TimelineEntry[][] = []
  for (const entry of entries.filter((one) => !isOutage(one))) {
    const distanceTo = ({ fromMs, toMs }: Period) => Math.max(0, fromMs - entry.atMs, entry.atMs - toMs)
    const [nearest] = periods
      .filter((period) => distanceTo(period) <= NEAR_MS)
      .sort((a, b) => distanceTo(a) - distanceTo(b))
    const latest = withoutOutage.at(-1)
    if (nearest) nearest.group.push(entry)
    else if (latest && entry.atMs - latest[0]!.atMs <= NEAR_MS) latest.push(entry)
    else withoutOutage.push([entry])
  }
  return [...withOutage, ...withoutOutage]
    .filter((group) => group.some((entry) => isInRange(entry, range)))
    .map((group) => incidentOf(group, history))
    .sort((a, b) => b.atMs - a.atMs)
}

export function isAbsence({ kind }: TimelineEntry): boolean {
  return kind.startsWith('absence.')
}

function isOutage(entry: TimelineEntry): boolean {
  return isAbsence(entry) || stopOf(entry) !== undefined
}

function overlaps(earlier: TimelineEntry, later: TimelineEntry): boolean {
  const limitMs = isAbsence(earlier) && !isAbsence(later) ? earlier.atMs + NEAR_MS : Number.POSITIVE_INFINITY
  return later.atMs <= Math.min(endOf(earlier), limitMs)
}

interface Period {
  readonly fromMs: number
  readonly toMs: number
}

/**
 * Returns the periods that link other history entries to this outage: an entry close to one of them belongs to the same
 * incident. A stopped service yields its whole duration. A member's absence yields only its start and its end.
 */
function periodsOf(outage: TimelineEntry): Period[] {
  if (stopOf(outage)) return [{ fromMs: outage.atMs, toMs: endOf(outage) }]
  return [outage.atMs, endOf(outage)].map((ms) => ({ fromMs: ms, toMs: ms }))
}

function incidentOf(group: readonly TimelineEntry[], { lines, open = [] }: History): Incident {
  const entries = group.toSorted((a, b) => a.atMs - b.atMs)
  // The end of an incident is taken from its outages and serious entries if it has any, because a warning may outlast
  // an outage by weeks.
  const serious = entries.filter((entry) => isOutage(entry) || entry.severity === 'bad')
  const untilMs = Math.max(...(serious.length > 0 ? serious : entries).map(endOf))
  // An incident is not over while users are still being refused licenses, although its `users.refused` entry has an end
  // time (that of the latest refusal). The exception is an incident in which a service stopped: the refusals are then
  // assumed to end when the service is back.
  const isStillRefusing =
    !entries.some(stopOf) &&
    entries.some(
      ({ kind, incident, sinceMs }) =>
        kind === 'users.refused' && open.some((one) => one.incident === incident && one.sinceMs === sinceMs),
    )
  const severity = entries.some((entry) => entry.severity === 'bad') ? 'bad' : 'warn'
  return {
    atMs: entries[0]!.atMs,
    ...(Number.isFinite(untilMs) && !isStillRefusing ? { untilMs } : { isLasting: true }),
    severity,
    ...(isPlanned(entries, lines) && { isPlanned: true }),
    entries,
  }
}
