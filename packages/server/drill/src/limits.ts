/** All limits and periods of a drill. */
export const limits = {
  /** Sessions of the load. With two, one session can ask for a lock that the other holds. */
  sessions: 2,
  /** The time to live of a session. The namespace of a killed drill cannot be removed before it has passed. */
  sessionTtlMs: 15_000,
  /** How long the removal of a namespace waits for its lost sessions to expire. */
  removalWaitMs: 22_000,
  /** Tasks of one session that may run at once. The load skips further tasks while the cluster is behind. */
  tasksMax: 256,
  /** Lock names for which the tasks compete. */
  locks: 16,
  /** How long a session keeps its own lock, or the license, before it gives it back and takes it again. */
  holdMs: 1_000,
  tickMs: 5,
  /** The shortest silence that is reported if the leader stays the same. */
  silenceMinMs: 250,
  /** Two sessions that notice the same change of the leader within this time have seen one silence. */
  sameChangeMs: 1_000,
  /** Silences and faults in a report. */
  eventsMax: 1_000,
  findingsMax: 20,
  /** The latest fencing tokens and grants that are remembered, to find one that is given twice. */
  tokensMax: 50_000,
  /** Points of the timeline. When it is full, its step doubles. */
  pointsMax: 1_200,
  firstStepMs: 100,
  /** Pause between two questions to the cluster while the drill waits for a change. */
  pollMs: 200,
  /** The time limit for the status of one member. */
  statusMs: 1_000,
  /** How long an answer of a voter to the leader counts as a proof that the voter is there. */
  evidenceMs: 1_500,
  /** How long the cluster must stay healthy before a trial begins, and how long the load goes on after the last. */
  calmMs: 1_000,
  /** How long the drill waits for health between two trials. A machine may have to boot. */
  healthWaitMs: 300_000,
  /** How long the drill waits for a fault after the user's command has ended. */
  faultWaitMs: 10_000,
  /** The cluster ends a drain after this time by itself, so a killed drill leaves no member drained. */
  drainMs: 30_000,
  /** Steps of the search for the capacity. Each doubles the rate. */
  stepsMax: 12,
  /** The share of the wanted rate below which the cluster has fallen behind. */
  keptUpShare: 0.9,
} as const
