/** All limits of the drills. */
export const limits = {
  trialsMax: 1_000,
  clientsMax: 5_000,
  /** More clients than this would keep the machine busy by themselves, so they work by a schedule. */
  busyClientsMax: 256,
  crowdTasksPerSecond: 250,
  /** Sessions that one process of the load opens at the same time. */
  openedAtOnce: 16,
  /** Each question about standby connections costs the members a handshake. */
  standbyPollMs: 200,
  minutesMax: 24 * 60,
  cutSecondsMax: 10 * 60,
  /** Clients in one process of the load. */
  clientsPerProcess: 5,
  processesMax: 2,
  /** Pause of a client between an answer and its next request, so that the clients do not use the whole processor. */
  pauseMs: 4,
  /** TTL of the clients' sessions. It is longer than any fault of a drill. */
  sessionTtlMs: 120_000,
  /** Longest wait for a lock. No fault takes that long. */
  lockWaitMs: 100_000,
  /** The cluster works again after this number of answers of each kind. */
  answersWanted: 3,
  /** If something takes longer than this, the drill fails, even on a busy machine. */
  patienceMs: 300_000,
  pollMs: 10,
  /** Time of a member for its status. */
  answerMs: 5_000,
  /** Time of a driver to start and to say what it can do. */
  featuresMs: 30_000,
  /** A healthy member may be this number of entries behind. */
  lagMax: 2_000,
  /** Connections with requests for a frozen leader at the moment when it continues. */
  staleReaders: 8,
  messagesShown: 10,
  /** Earlier moments of each disk at which a power cut is played, in each trial. */
  earlierCuts: 2,
  /** Share of the requests over HTTP after which a client hangs up, within this time, and asks again. */
  hangUpShare: 0.1,
  hangUpMsMax: 12,
  /** Attempts to open a session over HTTP. */
  gatewayTries: 1_000,
} as const
