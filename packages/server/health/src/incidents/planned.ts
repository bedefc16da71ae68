import { isDuringDrill } from '../rules/drills.ts'
import type { TimelineEntry } from '../timeline.ts'
import { stopOf } from './stops.ts'

/**
 * Returns true if an incident was caused on purpose and did no harm. The incident must include an event about a member
 * or the leader, such as an absence or an election. Each such event must result from draining a member for maintenance,
 * or from `tranca drill`. Other harmless entries, such as a warning about a missing voter, need no explanation.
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

/**
 * Returns true if the history entry records that a service stopped, or a serious fault whose topic is not `cluster`
 * (the state of the members themselves).
 */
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
  // `isDuringDrill` uses history ids to tell whether an event came after the start of a drill. The entry for a member's
  // absence has the id of the member's return, not of its departure. So give the event an id just after that of the
  // last history line before the event began.
  const id = (lines.find(({ atMs }) => atMs < event.atMs)?.id ?? 0) + 0.5
  return isDuringDrill({ ...event, id }, lines)
}
