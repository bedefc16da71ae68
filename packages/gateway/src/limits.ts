/** The limits of the gateway, besides those of `@tranca/http`. Times are milliseconds. */
export const limits = {
  /** An answer of the cluster is awaited this long; beyond it the answer is `noLeader`. */
  answerMs: 10_000,
  /** A request that waits for a lock or a license is held open this long; then it is 202, and its place stays. */
  holdMs: 25_000,
  /** Then the cluster has this long to say that the session lives. Many proxies give up after 30 s. */
  lastWordMs: 4_000,
  /** How often the cluster is asked what became of a request that waits for longer. */
  lookAgainMs: 250,
  /** Callers whose connection to the cluster is kept. The one that was silent for the longest time goes first. */
  callersMax: 1_024,
  /** The connection of a silent caller is closed after this time. */
  callerIdleMs: 120_000,
  /** The connection for a caller's recorded changes stays so long for the next one. */
  changeIdleMs: 1_000,
  /** After this time the nodes are asked again who a caller is: tokens and certificates can be withdrawn. */
  callerAgeMs: 60_000,
  /** After this time the nodes are asked again for a caller's rights by namespace, which a reload can change. */
  rightsAgeMs: 1_000,
  /** The leader has this long to name the rights before all members are asked, and then they have this long. */
  rightsLeaderMs: 250,
  rightsWaitMs: 1_000,
  /** A caller that the nodes do not know is not asked about again for this time. */
  strangerMs: 2_000,
  /** Requests of one caller that wait for an answer at the same time; more are refused with `busy`. */
  callerRequestsMax: 4_096,
  /** Streams of events, of one caller. */
  callerStreamsMax: 64,
  /** An idle connection of the gate to a service. Many services close theirs after 5 s. */
  targetIdleMs: 4_000,
  /** After this silence, TCP probes whether the caller of a WebSocket is still there. */
  webSocketProbeMs: 60_000,
  /** The gate refuses a request if no leader gives it a unit within this time. */
  checkOutMs: 5_000,
  /** To see whether a request repeats another one, the gate reads this much of its body, and waits this long for both. */
  repeatedBodySizeMax: 1024 * 1024,
  repeatedBodyMs: 2_000,
  /** Requests at work on one unit: the first one and its repetitions. */
  unitSharersMax: 3,
  /** The gate keeps the unit of a request that has ended for the next one: so long, and so long since its check-out. */
  unitRestMs: 50,
  unitKeptMs: 1_000,
  /** The gate reads the license key again after this time, to find the products of a module, or for older members. */
  catalogKeptMs: 1_000,
  /** So often the gate says that the unit of a request is in use, so that no idle rule ends it. */
  unitRenewMs: 10_000,
  /** Licenses of the gateway in use at the same time, while no leader answers. */
  emergencyGrantsMax: 100_000,
  /** Events in one answer that is no stream, and how long they are gathered after the first one. */
  eventsMax: 1_000,
  gatherMs: 20,
  /** Entries in one check of what a session holds. */
  holdingsMax: 1_000,
  /** A check that waits is answered so long after a release of its session, at the least. */
  releasesGatherMs: 50,
  /** The watch behind those checks stays so long for the next one. */
  releasesIdleMs: 5_000,
  /** A silent stream of events gets its position after this time; so proxies also keep it. */
  streamSilenceMs: 1_000,
  /** A reader that leaves more than this unread is cut off; it continues with `Last-Event-ID`. */
  streamUnreadMax: 4 * 1024 * 1024,
  /** A sign-in ends after this time, and after this silence. */
  signInMs: 8 * 3_600_000,
  signInIdleMs: 30 * 60_000,
  signInsMax: 10_000,
  /** A request waits this long for the answer whether its person may stay. */
  signInCheckWaitMs: 2_000,
  /** A person of the directory is signed out when it has not answered for so long. */
  signInUnconfirmedMs: 15 * 60_000,
  /** Bytes of a question by somebody who is not known yet. */
  strangerBodySizeMax: 16 * 1024,
  /** A name, and a password, of a person. */
  personTextMax: 128,
  /** Passwords that wait for the verdict; more are refused with `busy`. */
  passwordsAtOnceMax: 64,
} as const
