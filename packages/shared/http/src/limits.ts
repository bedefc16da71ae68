/** The limits of every HTTP server. Times are milliseconds. */
export const limits = {
  /** The size of a request's body in bytes, the same as that of a frame of the cluster's protocol. */
  bodySizeMax: 1_048_576,
  /** The depth to which objects and arrays may be nested in a body. */
  jsonLevelsMax: 64,
  /** Open connections; more are refused. */
  connectionsMax: 10_000,
  /** The time from the first byte of a request to the end of its headers. */
  headersMs: 10_000,
  requestMs: 30_000,
  /** An idle connection stays open this long. */
  idleMs: 65_000,
  /** How long a stopping server still answers the requests that it has received. Streams end at once. */
  drainMs: 2_000,
  /** The wrong passwords for one name from one address, after which that address must pause. */
  attemptsAtAddressMax: 5,
  attemptsOfNameMax: 50,
  attemptPauseMs: 15 * 60_000,
  /** Counters of wrong attempts in one table. */
  attemptCountersMax: 100_000,
} as const
