import { limits } from './limits.ts'
import type { Silence } from './report.ts'

/** A period without answers, with the ids of the members that answered before and after it. */
export interface LoggedSilence {
  fromMs: number
  toMs: number
  readonly before: number | undefined
  after: number | undefined
  hardlock: Silence['hardlock']
}

/** The list of silences (periods without answers) of all sessions. Overlapping periods are merged into one silence. */
export class SilenceLog {
  readonly silences: LoggedSilence[] = []
  /** The number of silences so far, including those that were dropped from the full list. */
  count = 0
  readonly #minMs: number

  /** @param minMs the shortest period without answers that is logged. A change of the leader is always logged. */
  constructor(minMs: number) {
    this.#minMs = minMs
  }

  add(fromMs: number, toMs: number, before: number | undefined, after: number | undefined): void {
    if (before === after && toMs - fromMs < this.#minMs) return
    const last = this.silences.at(-1)
    if (last !== undefined && fromMs < last.toMs) {
      last.fromMs = Math.min(last.fromMs, fromMs)
      last.toMs = Math.max(last.toMs, toMs)
      if (after !== before && after !== last.after) Object.assign(last, { after, hardlock: 'unknown' })
      return
    }
    const isSameChange = before !== after && last?.before === before && last?.after === after
    if (last !== undefined && isSameChange && fromMs - last.toMs < limits.sameChangeMs) {
      if (toMs - fromMs > lengthOf(last)) Object.assign(last, { fromMs, toMs })
      return
    }
    this.count++
    // When the list of silences is full, drop the shortest one, because the longest one decides whether the drill
    // passes.
    if (this.silences.length >= limits.eventsMax) {
      const lengths = this.silences.map(lengthOf)
      this.silences.splice(lengths.indexOf(Math.min(...lengths)), 1)
    }
    this.silences.push({ fromMs, toMs, before, after, hardlock: 'unknown' })
  }
}

export function lengthOf({ fromMs, toMs }: LoggedSilence): number {
  return toMs - fromMs
}
