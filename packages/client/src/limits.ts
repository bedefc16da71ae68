/** Every limit of the client, with its default. Times are milliseconds. */
export interface Limits {
  /**
   * Requests of one session that wait for an answer, sent or not: at most the default. This is half of what the cluster
   * keeps. The other half is for cancelations, and for releases of grants that arrived after their cancelation.
   * Requests that give something back may use half of it.
   */
  readonly outstandingMax: number
  /** If a socket holds more unsent bytes than this, further bytes are collected until it drains. */
  readonly socketSizeMax: number
  /** If more bytes than this are collected for a socket, the node does not read, and the connection is closed. */
  readonly unsentSizeMax: number
  /** How many licenses are returned at the same time when no caller waits for it; the others follow. */
  readonly givingBackMax: number
  /** How many connections are made at the same time during the search for the leader. */
  readonly dialsMax: number
  /** How many addresses are remembered: the given ones and those learned from nodes. */
  readonly addressesMax: number
  /** From the start of a dial to the answer of hello. Doubled after each such attempt in vain, up to the maximum. */
  readonly dialTimeoutMs: number
  readonly dialTimeoutMaxMs: number
  /** Time limit for establishing a connection: this at first, then doubled each second time, up to the limit above. */
  readonly connectMinMs: number
  /** For this time after the loss of a leader, that limit does not grow for its address, which may be moving. */
  readonly addressMoveMs: number
  /** Pause before an address is dialed again. It grows from min to max with the failures, and has jitter. */
  readonly backoffMinMs: number
  readonly backoffMaxMs: number
  /** A connection to a follower is kept this long, because the node tells who became leader. */
  readonly scoutMs: number
  /** Connections that stand by at other members while a leader serves. */
  readonly standbysMax: number
  /** Pause before a missing standby connection is made. It grows from min to max with the failures, and has jitter. */
  readonly standbyMinMs: number
  readonly standbyMaxMs: number
  /** How long a named leader that is already connected may take to report that it leads. */
  readonly hintGraceMs: number
  /** After a planned hand-over, only the announced leader is dialed for this time. */
  readonly handOverMs: number
  /** With standby connections, the members get this time to name the next leader before anything is sent to them. */
  readonly electionMs: number
  /** A session without a request resumes over a standby connection up to this time after its turn. */
  readonly idleResumeMs: number
  /** If a named leader cannot be reached for this time, a follower is asked to relay. */
  readonly relayAfterMs: number
  /** While a follower relays, the leader itself is tried again after this pause. */
  readonly directMs: number
  /** After this much silence following a request, send a ping. */
  readonly probeMs: number
  /** After this much silence while requests wait in queues of the cluster, send a ping. */
  readonly waitProbeMs: number
  /** For this time after a failover, with standby connections, requests get that longer time too. */
  readonly newLeaderMs: number
  /** Pause before a node that refused our hello is asked again. */
  readonly refusedMs: number
  /** If a ping gets no answer for this time, search for another leader. Doubled each time that the leader answered after all. */
  readonly silenceMs: number
  /** With standby connections, that search dials only after this time. It is doubled in the same way. */
  readonly busyLeaderMs: number
  /** How often it is doubled at most, and after which time without such a false alarm it is forgotten. */
  readonly falseAlarmsMax: number
  readonly calmMs: number
  /** How often a session takes itself back from another connection before it gives up. */
  readonly takeoversMax: number
  /** How often a request that was provably not executed gets a new number. */
  readonly reissuesMax: number
  /** Events kept for a slow reader of a watch. Beyond this, the watch is stopped and resumed later. */
  readonly watchBufferMax: number
}

/** The longest possible time of a timer; a longer one would fire at once. */
export const delayMaxMs = 2_147_483_647

export const defaultLimits: Limits = {
  outstandingMax: 32_768,
  socketSizeMax: 64 * 1024,
  unsentSizeMax: 64 * 1024 * 1024,
  givingBackMax: 1_024,
  dialsMax: 8,
  addressesMax: 64,
  dialTimeoutMs: 1_000,
  dialTimeoutMaxMs: 16_000,
  connectMinMs: 100,
  addressMoveMs: 5_000,
  backoffMinMs: 5,
  backoffMaxMs: 100,
  refusedMs: 1_000,
  scoutMs: 2_000,
  standbysMax: 4,
  standbyMinMs: 2_000,
  standbyMaxMs: 60_000,
  hintGraceMs: 200,
  handOverMs: 250,
  electionMs: 150,
  idleResumeMs: 500,
  relayAfterMs: 500,
  directMs: 5_000,
  probeMs: 100,
  waitProbeMs: 1_000,
  newLeaderMs: 2_000,
  silenceMs: 100,
  busyLeaderMs: 1_000,
  falseAlarmsMax: 3,
  calmMs: 10_000,
  takeoversMax: 5,
  reissuesMax: 3,
  watchBufferMax: 16_384,
}
