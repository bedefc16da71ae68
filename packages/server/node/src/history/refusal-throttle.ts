import { type Note, noteKey, summed, withoutDetails } from '@tranca/messages'

/**
 * The limit on distinct refusals (of connections, sign-ins or requests) that are tracked separately at the same time.
 * Further refusals lose their details, and are counted only by kind.
 */
const TRACKED_MAX = 30
const FIRST_WAIT_MS = 10_000
const WAIT_MAX_MS = 3_600_000
/**
 * The rate limiter for audit trail lines forgets a refused request after a counting period of at least this length
 * without a repetition. The periods double, starting at `FIRST_WAIT_MS`, so each refusal is remembered for at least
 * three periods (more than a minute).
 */
const FORGET_WAIT_MS = 4 * FIRST_WAIT_MS

interface Entry {
  repeated: Note | undefined
  waitMs: number
  dueMs: number
}

/**
 * Limits the rate of audit trail lines about refused clients and requests. A new refusal is passed on at once. Its
 * repetitions are counted, and the totals are passed on at growing intervals.
 */
export class RefusalThrottle {
  readonly #entries = new Map<string, Entry>()
  readonly #pass: (note: Note) => void

  constructor(pass: (note: Note) => void) {
    this.#pass = pass
  }

  add(given: Note, nowMs: number): void {
    const hasRoom = this.#entries.size < TRACKED_MAX || this.#entries.has(noteKey(given))
    const note = hasRoom ? given : withoutDetails(given)
    const entry = this.#entries.get(noteKey(note))
    if (entry !== undefined) {
      entry.repeated = summed(entry.repeated, note)
      return
    }
    this.#entries.set(noteKey(note), {
      repeated: undefined,
      waitMs: FIRST_WAIT_MS,
      dueMs: nowMs + FIRST_WAIT_MS,
    })
    this.#pass(note)
  }

  tick(nowMs: number): void {
    for (const [key, entry] of this.#entries) {
      if (nowMs < entry.dueMs) continue
      if (entry.repeated !== undefined) this.#pass(entry.repeated)
      else if (entry.waitMs >= FORGET_WAIT_MS) this.#entries.delete(key)
      entry.repeated = undefined
      entry.waitMs = Math.min(2 * entry.waitMs, WAIT_MAX_MS)
      entry.dueMs = nowMs + entry.waitMs
    }
  }
}
