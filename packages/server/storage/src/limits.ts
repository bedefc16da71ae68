/** The limits of the storage package. Sizes are in bytes. Each limit can be set when a data directory is opened. */
export interface StorageLimits {
  /**
   * The size of a segment file of the log, which is filled with zeros before use. An existing segment keeps its size.
   */
  readonly segmentSize: number
  /** The size limit for one write to the log (one group commit). Every single entry must fit into this size. */
  readonly frameSizeMax: number
  /**
   * The space at the end of a log segment that only hard states may use, and only when the next segment cannot be
   * created.
   */
  readonly reserveSize: number
  /**
   * The disk space that must stay free for other programs. If creating the next log segment would leave less, the log
   * counts as full. The default is the size of two segments.
   */
  readonly freeSpaceMin: number
  /** The bytes of log entries that are kept for slow followers although a checkpoint already covers them. */
  readonly tailBytesMax: number
  readonly tailEntriesMax: number
  /**
   * The limit on the bytes of log entries that compaction keeps for members that are catching up from a snapshot. Such
   * a member needs all entries after its snapshot.
   */
  readonly heldBytesMax: number
  /** The limit on the total bytes of the log appends that wait to be written to disk. */
  readonly queueBytesMax: number
  readonly queueLengthMax: number
  /** The maximum size of one chunk of a snapshot that is streamed to another member. */
  readonly chunkSize: number
  /** The size limit for one ledger row (key plus value) in a checkpoint or snapshot. */
  readonly rowSizeMax: number
  /** The number of rows that a checkpoint encodes before it yields to the event loop. */
  readonly rowsPerTurn: number
}

export const defaultLimits: StorageLimits = {
  segmentSize: 16 * 1024 * 1024,
  frameSizeMax: 4 * 1024 * 1024,
  reserveSize: 16 * 1024,
  freeSpaceMin: 32 * 1024 * 1024,
  tailBytesMax: 16 * 1024 * 1024,
  tailEntriesMax: 100_000,
  heldBytesMax: 256 * 1024 * 1024,
  queueBytesMax: 256 * 1024 * 1024,
  queueLengthMax: 100_000,
  chunkSize: 256 * 1024,
  rowSizeMax: 64 * 1024 * 1024,
  rowsPerTurn: 500,
}

/** The maximum length of a cluster id or node id, in bytes of UTF-8. */
export const idSizeMax = 256

/**
 * Fills in the default limits, and reduces the limits that depend on the segment size, so that tests can use very small
 * segments.
 */
export function resolveLimits(given: Partial<StorageLimits> = {}): StorageLimits {
  const limits = { ...defaultLimits, ...given }
  if (!Number.isInteger(limits.segmentSize) || limits.segmentSize < 4096 || limits.segmentSize % 512 !== 0) {
    throw new RangeError(`segmentSize is ${limits.segmentSize}; expected a multiple of 512 of at least 4096`)
  }
  const reserveSize = Math.min(limits.reserveSize, limits.segmentSize >> 2)
  return {
    ...limits,
    reserveSize,
    freeSpaceMin: given.freeSpaceMin ?? 2 * limits.segmentSize,
    frameSizeMax: Math.min(limits.frameSizeMax, limits.segmentSize - reserveSize - 1024),
  }
}
