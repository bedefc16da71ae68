/**
 * The size and the overhead of a member's heap. The overhead is the memory in use after a full garbage collection,
 * minus the ledger's estimate of its own data. It includes code, caches, the web monitor, and all data that the
 * estimate misses. The leader adds the ledger's current estimate to the overhead, and so detects a burst of growth
 * before the next collection.
 */
export interface Heap {
  readonly heapBytes: number
  /** The heap memory in use beyond the ledger's estimated data, measured after the last full garbage collection. */
  readonly overheadBytes: number
  /**
   * The part of the heap's overhead (memory beyond the ledger's data) that has persisted over several garbage
   * collections. Temporary memory, such as a snapshot or a long list, is not included.
   */
  readonly lastingBytes: number
}

/** The thresholds for the amount of ledger data that a member's heap can hold. */
export interface Room {
  /**
   * The memory budget for the ledger's data. Near or above this size, requests that create new named objects, such as
   * sequences and counters, are refused if that kind of data keeps growing.
   */
  readonly budgetBytes: number
  /**
   * The size of the ledger's data above which even an existing counter may be refused its next period (such as a new
   * month). It is normally a little above the memory budget.
   */
  readonly reserveBytes: number
  /** The data size above which the process may run out of memory, even while it holds only one copy of the ledger. */
  readonly safeBytes: number
  /** The unit in which memory growth is measured: normally 2% of the memory budget. */
  readonly stepBytes: number
}

/**
 * The fraction of the usable heap that the ledger's data may take. It is less than half, because a member that receives
 * a snapshot holds its old ledger and the new ledger at the same time.
 */
const BUDGET_SHARE = 0.4
const RESERVE_SHARE = 0.42
/**
 * The heap memory that is kept free, because the garbage collector needs space to work, also while a snapshot is
 * received.
 */
const MARGIN_BYTES = 16 * 2 ** 20
/**
 * The fraction of the heap that is safe to fill. Above it, V8 aborts the process if garbage collections take most of
 * the time.
 */
const SAFE_SHARE = 0.8
/**
 * The time for which memory use beyond the ledger's data must persist to count as permanent. The value is per byte of
 * heap size, and gives two minutes for a heap of 4 GiB. A larger heap gets more time, because its snapshots and garbage
 * collections take longer.
 */
const LASTING_MS_PER_BYTE = 30 / 2 ** 20

/**
 * Computes the size thresholds for the ledger's data in a heap. Temporary memory use outside the ledger may take the
 * space that is reserved for receiving a snapshot. So it lowers the ledger's budget only when the heap is nearly full.
 */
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

/** The memory use of this process's heap, computed from the measurements after its latest garbage collections. */
export class OwnHeap implements Heap {
  readonly heapBytes: number
  overheadBytes = 0
  lastingBytes = 0
  readonly #baseBytes: number
  readonly #lastingMs: number
  /**
   * The measurements of the heap's overhead (memory beyond the ledger's data), oldest first. The list has those of the
   * last `#lastingMs`, and the last one before that period.
   */
  readonly #readings: { readonly atMs: number; readonly bytes: number }[] = []

  /**
   * @param baseBytes the lower bound for the heap's overhead (memory beyond the ledger's estimated data). A measurement
   *   can be lower, because ledger rows that share strings take less than their estimate, but that saving ends with a
   *   restart.
   */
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
