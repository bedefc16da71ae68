/** All limits and timeouts of the client. `defaultLimits` has their default values. Times are in milliseconds. */
export interface Limits {
  /**
   * The limit on the pending requests of one session, sent or not. It cannot be set above its default, which is half of
   * the cluster's limit. The other half is reserved for cancelations, and for releases of grants that arrived after
   * their request was canceled. Requests that release a resource may exceed this limit by 50%.
   */
  readonly outstandingMax: number
  /**
   * The limit on unsent bytes in a socket. Above it, the client buffers further bytes itself until the socket drains.
   */
  readonly socketSizeMax: number
  /**
   * The limit on the bytes that the client buffers for a full socket. Above it, the client assumes that the node has
   * stopped reading, and closes the connection.
   */
  readonly unsentSizeMax: number
  /** The limit on concurrent background releases of licenses (`releaseSoon`). Further releases wait in a queue. */
  readonly givingBackMax: number
  /** The limit on concurrent connection attempts during the search for the leader. */
  readonly dialsMax: number
  /** The limit on stored node addresses, including both the configured addresses and those learned from nodes. */
  readonly addressesMax: number
  /**
   * The timeout from the start of a connection attempt to the node's response to `hello`. It doubles each time a node
   * accepts the connection but does not respond in time, up to `dialTimeoutMaxMs`.
   */
  readonly dialTimeoutMs: number
  readonly dialTimeoutMaxMs: number
  /**
   * The initial timeout for establishing a TCP connection. It doubles after every second failure, up to
   * `dialTimeoutMs`.
   */
  readonly connectMinMs: number
  /**
   * The period after the loss of a leader in which the connect timeout for the leader's address does not grow. The
   * address may be a virtual IP that is moving to another machine.
   */
  readonly addressMoveMs: number
  /**
   * The initial delay before a failed address is dialed again. The delay grows with each failure up to `backoffMaxMs`,
   * and has jitter.
   */
  readonly backoffMinMs: number
  readonly backoffMaxMs: number
  /**
   * How long an idle connection to a follower is kept during and after a search for the leader. The connection is
   * useful because the follower reports which node becomes leader.
   */
  readonly scoutMs: number
  /**
   * The limit on standby connections: idle connections to the other members, which stay open to speed up a failover.
   */
  readonly standbysMax: number
  /**
   * The initial delay before a missing standby connection (an idle connection to a follower) is opened. The delay grows
   * with the failures up to `standbyMaxMs`, and has jitter.
   */
  readonly standbyMinMs: number
  readonly standbyMaxMs: number
  /**
   * How long the client waits for a connected node to announce itself as leader, after another node has reported it as
   * leader. After this time, the client reconnects to that node.
   */
  readonly hintGraceMs: number
  /**
   * How long the client postpones new connection attempts when an open connection will reveal the next leader. That is
   * a connection to the successor announced in a hand-over, or a standby connection to a follower.
   */
  readonly handOverMs: number
  /**
   * How long a client with standby connections waits for the members to report the next leader, before it pings them or
   * dials the lost leader again.
   */
  readonly electionMs: number
  /**
   * The longest random delay before an idle session resumes on a standby connection after a failover. The delay starts
   * at the session's turn among the sessions of its process.
   */
  readonly idleResumeMs: number
  /**
   * How long the client tries to reach a reported leader directly, before it asks a follower to relay the connection.
   */
  readonly relayAfterMs: number
  /**
   * The interval between attempts to connect directly to the leader, while the connection is relayed through a
   * follower.
   */
  readonly directMs: number
  /** The time after which the client pings the leader, if it has sent a request and has received nothing since. */
  readonly probeMs: number
  /**
   * The time without any received bytes after which the client pings the leader, while requests are waiting in queues
   * of the cluster. A client that reaches only the virtual address uses `probeMs` instead.
   */
  readonly waitProbeMs: number
  /**
   * The period after a failover in which a client with standby connections waits `waitProbeMs` instead of `probeMs`
   * before it pings the new leader.
   */
  readonly newLeaderMs: number
  /** The delay before the client reconnects to a node that has refused its `hello`. */
  readonly refusedMs: number
  /**
   * The timeout for a ping to the leader, after which the client searches for another leader. It doubles after each
   * false alarm, that is, each time the leader responded after all.
   */
  readonly silenceMs: number
  /**
   * How long a client with standby connections waits before it opens new connections, after the leader has missed a
   * ping. Like `silenceMs`, this time doubles each time the leader responded after all.
   */
  readonly busyLeaderMs: number
  /**
   * How many times `silenceMs` and `busyLeaderMs` are doubled at most after false alarms (a leader that missed a ping
   * and then responded). The doubling is reset after `calmMs` without a false alarm.
   */
  readonly falseAlarmsMax: number
  readonly calmMs: number
  /**
   * How many times in a row the client resumes its session after another connection has taken the session over. After
   * that, the session is lost.
   */
  readonly takeoversMax: number
  /** How many times a request that the cluster provably did not execute is sent again with a new request id. */
  readonly reissuesMax: number
  /**
   * The limit on events that a watch buffers for a slow reader. At this limit, the watch is paused until the reader has
   * emptied the buffer.
   */
  readonly watchBufferMax: number
}

/** The longest delay that a Node.js timer supports. A timer with a longer delay would fire immediately. */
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
