/** All limits and periods of a drill. */
export const limits = {
  /** The number of sessions of the load. With two, one session can ask for a lock that the other holds. */
  sessions: 2,
  /** The time to live of a session. The namespace of a killed drill cannot be removed before it has passed. */
  sessionTtlMs: 15_000,
  /** How long the removal of a namespace waits for its lost sessions to expire. */
  removalWaitMs: 22_000,
  /** The most tasks that one session runs at once. The load skips further tasks while the cluster is behind. */
  tasksMax: 256,
  /** The number of lock names for which the tasks compete. */
  locks: 16,
  /** How long a session keeps its own lock, or the license, before it gives it back and takes it again. */
  holdMs: 1_000,
  tickMs: 5,
  /** The shortest silence that is reported if the leader stays the same. */
  silenceMinMs: 250,
  /** Two sessions that notice the same change of the leader within this time have seen one silence. */
  sameChangeMs: 1_000,
  /** The most silences that a report lists, and the most voter absences that the drill records. */
  eventsMax: 1_000,
  findingsMax: 20,
  /** The number of recent fencing tokens, and of grants, that are at least remembered to detect a duplicate. */
  tokensMax: 50_000,
  /** The most points that the timeline holds. When the timeline is full, its step doubles. */
  pointsMax: 1_200,
  firstStepMs: 100,
  /** The pause between two polls of the cluster while the drill waits for a change. */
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
  /** The most steps that the search for the capacity takes. Each step doubles the rate. */
  stepsMax: 12,
  /** The share of the wanted rate below which the cluster has fallen behind. */
  keptUpShare: 0.9,
} as const
