import type { PastEvent } from '../facts.ts'

/**
 * How long a run of `tranca drill` is assumed to last if the history has no end for it. The drill may have been killed,
 * and must then not hide later faults. Three fault trials fit into this time, even if each reboots a machine.
 */
const OPEN_DRILL_MS = 1_200_000

/**
 * Returns true if the event happened during a run of `tranca drill` that expects faults.
 *
 * @param events the latest lines of the history, which may lack the start of a drill
 */
export function isDuringDrill({ id, atMs }: PastEvent, events: readonly PastEvent[]): boolean {
  const starts = events.filter(({ kind }) => kind === 'drill.began')
  // A `drill.ended` event with the reason `cleaned` is ignored. A later drill writes it when it cleans up after a
  // killed one, so it does not tell when the killed drill ended.
  const ends = events.filter(({ kind, reason }) => kind === 'drill.ended' && reason !== 'cleaned')
  const isWithin = (start: PastEvent): boolean => {
    const end = ends.find(({ name }) => name === start.name)
    return start.id < id && (end === undefined ? atMs - start.atMs < OPEN_DRILL_MS : id < end.id)
  }
  return (
    starts.some((start) => start.value !== 'load' && isWithin(start)) ||
    ends.some((end) => id < end.id && !starts.some(({ name }) => name === end.name))
  )
}
