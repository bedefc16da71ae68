/**
 * A member's heap. Its overhead is what a full collection has left beyond the ledger's estimate: code, caches, a monitor, and all
 * that the estimate misses. The leader adds today's estimate to it, and so sees a burst before the next collection does.
 */
export interface Heap {
  readonly heapBytes: number
  /** After the last collection. */
  readonly overheadBytes: number
  /** The part of it that has stayed over several collections. A snapshot or a long list does not stay. */
  readonly lastingBytes: number
}

/** How much data a heap can take. */
export interface Room {
  /** New names end here. */
  readonly budgetBytes: number
  /** The next periods of counters end here. */
  readonly reserveBytes: number
  /** Beyond this, the process is in danger even while it holds the data only once. */
  readonly safeBytes: number
  /** The unit in which growth is judged: 2% of the budget. */
  readonly stepBytes: number
}

/** A member that gets a snapshot holds its old ledger and the new one at once. */
const BUDGET_SHARE = 0.4
const RESERVE_SHARE = 0.42
/** The collector needs room to work, also during a snapshot. */
const MARGIN_BYTES = 16 * 2 ** 20
/** Above this share, V8 gives up if collections take most of the time. */
const SAFE_SHARE = 0.8
/** The time for a snapshot grows with the data, and so does the cost of a collection. This is two minutes for 4 GiB. */
const LASTING_MS_PER_BYTE = 30 / 2 ** 20

/** Overhead that does not last may use the place that is kept for a snapshot. */
export function roomOf({ heapBytes, overheadBytes, lastingBytes }: Heap): Room {
  const usableBytes = heapBytes - lastingBytes - Math.min(MARGIN_BYTES, heapBytes / 10)
  const safeBytes = SAFE_SHARE * heapBytes - overheadBytes
  const budgetBytes = Math.floor(Math.max(Math.min(BUDGET_SHARE * usableBytes, safeBytes), heapBytes / 100))
  return {
    budgetBytes,
    reserveBytes: Math.min(RESERVE_SHARE * usableBytes, heapBytes - overheadBytes),
    safeBytes,
    stepBytes: Math.max(budgetBytes, heapBytes / 5) / 50,
  }
}

/** The heap of this process, from its last collections. */
export class OwnHeap implements Heap {
  readonly heapBytes: number
  overheadBytes = 0
  lastingBytes = 0
  readonly #baseBytes: number
  readonly #lastingMs: number
  /** The oldest comes first. Only that one is `lastingMs` older than the newest. */
  readonly #readings: { readonly atMs: number; readonly bytes: number }[] = []

  /** @param baseBytes the least overhead. Rows that share their texts take less than their estimate, but only until a restart. */
  constructor(heapBytes: number, baseBytes: number) {
    this.#baseBytes = baseBytes
    this.heapBytes = heapBytes
    this.#lastingMs = heapBytes * LASTING_MS_PER_BYTE
  }

  measured(overheadBytes: number, atMs: number): void {
    const readings = this.#readings
    this.overheadBytes = Math.max(this.#baseBytes, overheadBytes)
    readings.push({ atMs, bytes: this.overheadBytes })
    while (readings.length > 1 && atMs - readings[1]!.atMs >= this.#lastingMs) readings.shift()
    this.lastingBytes = Math.min(...readings.map(({ bytes }) => bytes))
  }

  isStale(nowMs: number): boolean {
    return nowMs - (this.#readings.at(-1)?.atMs ?? 0) >= this.#lastingMs
  }
}
