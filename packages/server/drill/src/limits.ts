/** All limits and periods of a drill. */
export const limits = {
  /** The number of client sessions that a drill opens. With two, one session can ask for a lock that the other holds. */
  sessions: 2,
  /**
   * The time to live of a drill's session. The namespace of a killed drill cannot be removed until its sessions expire.
   */
  sessionTtlMs: 15_000,
  /**
   * How long the cleanup waits for a drill's abandoned sessions to expire. The drill's namespace cannot be removed
   * before they have expired.
   */
  removalWaitMs: 22_000,
  /** The most tasks that one session runs at once. Further requests wait, and that time counts as their delay. */
  tasksMax: 256,
  /** A request that could not be sent within this time after it was due is never sent. */
  lateMaxMs: 60_000,
  /** The number of lock names for which the tasks compete while few of them run. */
  locks: 16,
  /** With more tasks, there are this many lock names for each, so that about nine of ten invoices get their lock at any rate. */
  locksPerTask: 8,
  /**
   * How long a drill session holds a lock or license before it releases it and acquires one again. Sessions do this in
   * a loop, so that something is held when a fault happens.
   */
  holdMs: 1_000,
  tickMs: 5,
  /** How often the drill reads its clock, and decides whether an address needs a new connection. */
  lookMs: 20,
  /** The time between two new connections to a given address: around a fault, and otherwise. */
  reconnect: { fastMs: 50, slowMs: 1_000 },
  /** The shortest period without answers that is reported as a silence. A change of the leader is always reported. */
  silenceMinMs: 250,
  /** If two sessions notice the same change of the leader within this time, the drill reports one outage and not two. */
  sameChangeMs: 1_000,
  /**
   * The most silences (periods without answers) that a report lists, and the most absences of voting members that the
   * drill records.
   */
  eventsMax: 1_000,
  findingsMax: 20,
  /** The drill remembers at least this many recent fencing tokens, and as many license grants, to detect duplicates. */
  tokensMax: 50_000,
  /** The most points in the report's timeline of response times. When it is full, the interval between points doubles. */
  pointsMax: 1_200,
  firstStepMs: 100,
  /** The pause between two polls of the cluster while the drill waits for a change. */
  pollMs: 200,
  /** The timeout of a request for one member's status. */
  statusMs: 1_000,
  /** How long a voting member counts as reachable after it has answered the leader. */
  evidenceMs: 1_500,
  /** How long the cluster must stay healthy before the drill causes a fault, and after its last one. */
  calmMs: 1_000,
  /** How long the drill waits for the cluster to become healthy after a trial, if no member is missing. */
  healthWaitMs: 300_000,
  /** How long a drill that is about to end waits for a member whose absence it has not caused. */
  lastLookMs: 3_000,
  /** After the user's command for causing a fault has exited, the drill waits this long to observe that fault. */
  faultWaitMs: 10_000,
  /**
   * The duration that the drill sets when it drains a member.
   * The cluster then ends the drain by itself, so a killed drill leaves no member drained.
   */
  drainMs: 30_000,
  /** The most steps that the search for the capacity takes. */
  stepsMax: 12,
  /** The search for the capacity ends when the lowest rate that was not kept is within this factor of the capacity. */
  capacityFactor: 1.15,
  /** The cluster counts as overloaded if its rate of answers is below this fraction of the target request rate. */
  keptUpShare: 0.9,
  /** A step has not kept its rate if more than this fraction of its requests was still unsent at its end. */
  unsentShare: 0.01,
} as const
