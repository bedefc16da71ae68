/** The limits of the gateway, in addition to those of `@tranca/http`. Times are in milliseconds. */
export const limits = {
  /** The time limit for a response from the cluster. After it, the HTTP caller gets the error `noLeader`. */
  answerMs: 10_000,
  /**
   * How long an HTTP request that waits for a lock or a license is held open. After that, the response is 202, and the
   * command keeps its place in the queue.
   */
  holdMs: 25_000,
  /**
   * The time limit for renewing the session just before a waiting request gets its 202. Together with `holdMs`, the
   * limit stays below 30 s, after which many proxies give up.
   */
  lastWordMs: 4_000,
  /** How long the gateway keeps waiting for a command after a 202, so that the repeated request can join that wait. */
  waitIdleMs: 5_000,
  /** The longest time for which the gateway waits for one command. The program's next attempt then sends it again. */
  waitMaxMs: 24 * 3_600_000,
  /** The greatest age at which one renewal of a session still counts for all its waiting requests. */
  renewalSharedMs: 3_000,
  /** The limit on reserved numbers in the header `Tranca-Confirm`. */
  confirmationsMax: 8,
  /** The interval at which `GET /v1/requests/{request}` polls the cluster for the state of a waiting command. */
  lookAgainMs: 250,
  /**
   * The limit on callers whose connection to the cluster is kept open. At the limit, the caller that has been idle
   * longest is dropped.
   */
  callersMax: 1_024,
  /** The idle time after which a caller's connection to the cluster is closed. */
  callerIdleMs: 120_000,
  /**
   * How long the extra connection for a caller's audited operations stays open after one such operation, so that the
   * next one can reuse the connection.
   */
  changeIdleMs: 1_000,
  /**
   * The time after which the nodes are asked again to verify a caller's identity, because tokens and certificates can
   * be revoked.
   */
  callerAgeMs: 60_000,
  /**
   * The time after which the nodes are asked again for a caller's rights by namespace, because a reload of the
   * configuration can change the rights.
   */
  rightsAgeMs: 1_000,
  /**
   * How long the gateway waits for the leader to report a caller's rights before it asks all members. `rightsWaitMs` is
   * the time limit for each of these requests when cached rights are refreshed.
   */
  rightsLeaderMs: 250,
  rightsWaitMs: 1_000,
  /**
   * How long a refusal of credentials is cached. During this time, the nodes are not asked about the same credentials
   * again.
   */
  strangerMs: 2_000,
  /** The limit on concurrent requests of one caller. Further requests are refused with `busy`. */
  callerRequestsMax: 4_096,
  /** The limit on open event streams of one caller. */
  callerStreamsMax: 64,
  /**
   * The time after which the reverse proxy closes an idle connection to a service. Many services close idle connections
   * after 5 s, so the proxy closes them sooner.
   */
  targetIdleMs: 4_000,
  /** The idle time after which TCP keep-alive checks whether the caller of a WebSocket is still reachable. */
  webSocketProbeMs: 60_000,
  /**
   * The time limit for checking out a license unit. If no leader grants a unit in this time, the reverse proxy refuses
   * the request.
   */
  checkOutMs: 5_000,
  /**
   * The largest body, in bytes, that the reverse proxy reads ahead to detect whether a request is a retry of another
   * one. `repeatedBodyMs` is how long the proxy waits for the bodies of both requests.
   */
  repeatedBodySizeMax: 1024 * 1024,
  repeatedBodyMs: 2_000,
  /** The limit on running requests that share one license unit: the original request and its retries. */
  unitSharersMax: 3,
  /**
   * How long the reverse proxy keeps the license unit of a finished request for the next request. A unit that was
   * checked out more than `unitKeptMs` ago is returned at once instead.
   */
  unitRestMs: 50,
  unitKeptMs: 1_000,
  /**
   * How long the reverse proxy caches the license key's catalog. The proxy needs the catalog to find a module's
   * products.
   */
  catalogKeptMs: 1_000,
  /**
   * The interval at which the reverse proxy renews the license unit of a running request, so that no idle rule takes
   * the unit back.
   */
  unitRenewMs: 10_000,
  /** The limit on licenses that the gateway has granted in emergency mode and that are in use at the same time. */
  emergencyGrantsMax: 100_000,
  /**
   * The limit on events in one long-poll response. `gatherMs` is how long further events are collected after the first
   * one.
   */
  eventsMax: 1_000,
  gatherMs: 20,
  /**
   * The limit on entries in one `POST /v1/holdings/check`, which asks whether a session still holds its locks, licenses
   * and numbers.
   */
  holdingsMax: 1_000,
  /**
   * The minimum delay before a waiting `POST /v1/holdings/check` responds after its session has released something. The
   * delay lets one response cover several releases.
   */
  releasesGatherMs: 50,
  /**
   * How long the event watch for `POST /v1/holdings/check` stays open after the last waiting check, so that the next
   * check can reuse the watch.
   */
  releasesIdleMs: 5_000,
  /**
   * The interval at which an event stream sends its current position, even without events. This also keeps proxies from
   * closing a quiet stream.
   */
  streamSilenceMs: 1_000,
  /**
   * The limit on bytes that are buffered for a slow reader of an event stream. Beyond the limit, the connection is
   * closed, and the reader can resume with `Last-Event-ID`.
   */
  streamUnreadMax: 4 * 1024 * 1024,
  /** The maximum lifetime of a sign-in. A sign-in also ends after `signInIdleMs` without a request. */
  signInMs: 8 * 3_600_000,
  signInIdleMs: 30 * 60_000,
  signInsMax: 10_000,
  /**
   * How long a request waits for the periodic check that its signed-in user is still allowed. After that, the request
   * proceeds without the result.
   */
  signInCheckWaitMs: 2_000,
  /**
   * A user from the company's directory (LDAP) is signed out if the directory has not confirmed the user for this long.
   */
  signInUnconfirmedMs: 15 * 60_000,
  /**
   * The size limit, in bytes, for the body of a request whose password is not verified yet: a sign-in or a change of
   * password.
   */
  strangerBodySizeMax: 16 * 1024,
  /** The maximum length of a user name, and of a password. */
  personTextMax: 128,
  /** The limit on concurrent password checks. Further attempts are refused with `busy`. */
  passwordsAtOnceMax: 64,
} as const
