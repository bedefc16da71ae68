import { limits } from './limits.ts'
import type { Silence } from './report.ts'

/** A silence, with the ids of the members that answered before and after it. */
export interface LoggedSilence {
  fromMs: number
  toMs: number
  readonly before: number | undefined
  after: number | undefined
  hardlock: Silence['hardlock']
}

/** The silences of all sessions. Periods of several sessions that overlap are one silence. */
export class SilenceLog {
  readonly silences: LoggedSilence[] = []
  /** The number of silences so far, including those for which the list had no room. */
  count = 0
  readonly #minMs: number

  /** @param minMs the shortest silence that is logged if the leader stays the same */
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
    // A full list drops its shortest silence, because the verdict depends on the longest.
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
