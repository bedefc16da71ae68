import { isDuringDrill } from '../rules/drills.ts'
import type { TimelineEntry } from '../timeline.ts'
import { stopOf } from './stops.ts'

/**
 * Returns true if these timeline entries are about members or the leader, a drain or a drill has announced each such
 * entry, and no harm was done. Other entries, such as the finding that a vote is missing, are only consequences.
 *
 * @param lines the cluster's history, the latest line first
 */
export function isPlanned(entries: readonly TimelineEntry[], lines: readonly TimelineEntry[]): boolean {
  const events = entries.filter((entry) => isDrain(entry) || /^(absence|leader|member)\./.test(entry.kind))
  return (
    events.length > 0 &&
    !entries.some(isHarm) &&
    events.every((event) => isDrain(event) || isOfDrainedMember(event, lines) || beganInDrill(event, lines))
  )
}

/** Returns true if the entry is a stop, or a serious fault that affects more than the members themselves. */
function isHarm(entry: TimelineEntry): boolean {
  const { topic } = JSON.parse(entry.detail ?? '{}') as { topic?: string }
  return stopOf(entry) !== undefined || (entry.severity === 'bad' && topic !== 'cluster')
}

function isDrain({ kind, name }: TimelineEntry): boolean {
  return kind.startsWith('finding.') && name === 'drained'
}

function isOfDrainedMember(event: TimelineEntry, lines: readonly TimelineEntry[]): boolean {
  if (event.kind !== 'member.started') return event.reason === 'drained'
  const last = lines.find(
    ({ id, kind, name }) => id < event.id && name === event.name && /^member\.(un)?drained$/.test(kind),
  )
  return last?.kind === 'member.drained' && (last.value === '' || event.atMs - last.atMs < Number(last.value))
}

function beganInDrill(event: TimelineEntry, lines: readonly TimelineEntry[]): boolean {
  // `isDuringDrill` orders by id, but an absence has the id of the line that ended it. Use an id that lies at its beginning.
  const id = (lines.find(({ atMs }) => atMs < event.atMs)?.id ?? 0) + 0.5
  return isDuringDrill({ ...event, id }, lines)
}
