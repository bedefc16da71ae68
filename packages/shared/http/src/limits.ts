/** The limits of every HTTP server. Times are milliseconds. */
export const limits = {
  /** Body of one request, bytes: a frame of the cluster holds as much. */
  bodySizeMax: 1_048_576,
  /** Objects and arrays inside of each other, in one body. */
  jsonLevelsMax: 64,
  /** Open connections; more are refused. */
  connectionsMax: 10_000,
  /** From the first byte of a request to the end of its headers, and to its own end. */
  headersMs: 10_000,
  requestMs: 30_000,
  /** An idle connection stays open this long. */
  idleMs: 65_000,
  /** A server that stops answers what it was asked before, for so long. Streams end at once. */
  drainMs: 2_000,
  /** Wrong passwords of one name at one address, and at all addresses together; the pause that follows. */
  attemptsAtAddressMax: 5,
  attemptsOfNameMax: 50,
  attemptPauseMs: 15 * 60_000,
  /** Counters of wrong attempts in one table. */
  attemptCountersMax: 100_000,
} as const
