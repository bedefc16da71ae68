/** All limits for the other systems. */
export const limits = {
  installTimeoutMs: 600_000,
  buildTimeoutMs: 300_000,
  /** From the start of its processes to a leader. */
  startTimeoutMs: 60_000,
  pollMs: 50,
  /** How long a load program may take to open its clients. */
  openTimeoutMs: 60_000,
  /** How long it may take to answer, beyond what it was told to run. */
  answerTimeoutMs: 30_000,
  /** Times of a drill: before the recording begins, and from then until the fault. */
  gapWarmMs: 1_000,
  gapFaultAfterMs: 300,
  /** Longer than the time without answers after the fault. */
  gapRecordMs: {
    'kill-leader': 6_000,
    'pause-leader': 20_000,
    'power-off': 5_000,
    'pull-cable': 5_000,
    'lose-room': 5_000,
  },
  /** For the `bare` servers: the same as `gatherMs` and `gatherShare` of Tranca. */
  barePauseMs: 2,
  bareShare: 0.9,
  /** For the largest row, and for Tranca's clients beside it. */
  postgresConnections: 300,
  /** Length of the stored output of a failed process. */
  wordsMax: 2_000,
} as const
