/**
 * The times and limits of numbers in a transaction that all libraries share. `npm run generate` copies them into the
 * libraries for Python, Java and .NET.
 */
export const tuning = {
  /**
   * The minimum count of rolled-back numbers that are returned to the cluster as one group. Fewer numbers are returned
   * one by one, because only then can the client detect that one particular number makes every transaction fail.
   */
  blockMin: 10,
  /** The limit on counters for which a process remembers the largest number that it has committed. */
  committedCountersMax: 10_000,
  /**
   * The time limit for the reservation of a drawn number. After it, any client may try to confirm or return the number. A
   * longer transaction is still safe, because the database blocks such attempts while the transaction is open.
   */
  drawTtlMs: 10_000,
  /**
   * The time that is added to the reservations' time limit for each number after the first in one call. It allows for
   * writing that number's document.
   */
  drawTtlEachMs: 10,
  /**
   * The limit on consecutive numbers that one draw skips because documents already have them. At the limit, the draw
   * fails.
   */
  skipsMax: 10_000,
  /**
   * The time limit for one batch in which the background queue looks up numbers in the database, to confirm or return
   * them. After it, the connection returns to its pool, so that the application can use it.
   */
  batchMs: 200,
  /**
   * The time after which a caller stops waiting for a number to be settled, if the background queue makes no progress.
   * The caller itself may hold the database connection that the queue is waiting for.
   */
  stallMs: 1_000,
  /** The longest time that a caller waits for a number to be settled, even if the background queue makes progress. */
  settleWaitMs: 5_000,
  /**
   * The longest time that a caller waits for the background queue to get a database connection, if the caller already has
   * a fallback result for its number.
   */
  leaseMs: 100,
  /**
   * The limit on queued numbers that wait to be confirmed or returned, for each queue. A number that does not fit is
   * found later by the periodic background task, which asks the cluster for unresolved numbers.
   */
  queueMax: 10_000,
  /**
   * The delay before the client reads the row of a number whose COMMIT the application has reported. The reports of this
   * time are collected, so that one query can read the rows of many numbers.
   */
  gatherMs: 100,
  /**
   * The longest time that a draw waits for the numbers that this process has just rolled back, so that it can reuse them.
   */
  drawWaitMs: 500,
  /**
   * The count of rollbacks of one number, for a key violation or an unknown cause, after which draws stop waiting to
   * reuse that number. A stored document may already have it.
   */
  suspiciousMax: 3,
  /**
   * The limit on unique keys that are queried to explain one key violation. MariaDB's error names the key but not the
   * table, so many keys may match.
   */
  keysMax: 200,
  /**
   * The most values that a key violation error may name for the client to search for the conflicting row. A value may
   * contain the separator, so the client tries each way to group the values into columns, and more values give too many
   * ways.
   */
  keyValuesMax: 10,
  /** The length of the longest message of a database error that the client searches for a violated key. */
  messageMax: 2_000,
  /**
   * The largest distance below a drawn number at which another number counts as recently issued. It is used to recognize
   * a recent document in the row that has caused a unique key violation.
   */
  recentMax: 100,
  /** The pause between two background rounds, which ask the cluster for numbers in doubt. */
  roundMs: 2_000,
  /**
   * The limit on failed attempts to resolve the numbers of one holder in one background round. So many failures suggest
   * that the holder's database transaction is still open, so its remaining numbers wait for the next round.
   */
  blockedMax: 50,
  /** The time after its start at which a process first deletes old rows of `tranca_numbers`. */
  firstPruneMs: 3_600_000,
  /** The time between two deletions of old rows of `tranca_numbers` by one process. */
  pruneMs: 86_400_000,
  /**
   * The time for which the rows of used numbers are kept before they are deleted. They must be kept, because a cluster
   * that is restored from a backup asks again about the reservations from the time of that backup.
   */
  rowRetentionMs: 90 * 86_400_000,
  /** The minimum interval between two reports of a failed table check to the cluster. */
  failureReportMs: 10_000,
  /** The limit on each text in the report of a failed table check. */
  failureTextBytesMax: 200,
} as const
