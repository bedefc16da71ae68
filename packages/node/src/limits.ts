import { limits as wireLimits } from '@tranca/protocol'

/** Bounds of one node. Each queue, frame, retry and list has its name here. Sizes in bytes, times in ms. */
export const limits = {
  /** Devices of one member. */
  hardlocksMax: 4,
  /** What takes longer counts as gone. A slow dongle needs 300 ms for an answer. */
  hardlockPresenceMs: 1_000,
  hardlockAnswerMs: 3_000,
  hardlockOpenMs: 10_000,
  /** While a device is held that does not count, another one is looked for this often. */
  hardlockOtherMs: 10_000,
  /** Between two questions to one device, so that nobody keeps it busy. */
  hardlockPauseMs: 200,
  /** Members tell each other what they could prove this often; after the other time it counts no more. */
  hardlockReportMs: 5_000,
  hardlockReportAgeMs: 15_000,
  /** After a term has begun, proofs for the next one wait this long: signatures would hold up the returning clients. */
  hardlockNewTermMs: 300,
  /** A leader leaves a new challenge for the time after it. */
  hardlockEscrowMs: 300_000,
  /** Election time-outs without a leader, after which a voter takes one that has no hardlock. */
  caretakerElections: 2,
  /** An answer of one device to another, how many times it may be missing, and who is not asked any more. */
  hardlockMeetingMs: 3_000,
  hardlockMeetingsMissed: 1,
  hardlockMessageSizeMax: 1_024,
  hardlockQuestionsPerMinute: 10,
  hardlockFailuresMax: 5,
  hardlockQuarantineMs: 600_000,
  /** How often leadership is offered when somebody has asked for it. Clients wait meanwhile. */
  handOverAttempts: 3,
  /** One that fails again and again is written into the history once in this time. */
  handOverToldMs: 3_600_000,
  /** Commands of one turn go into entries of at most this size (docs/internals/requests.md, "How a request flows"). */
  entrySizeMax: 1024 * 1024,
  /** Commands, parts of bundles, locks and reserved numbers in one entry of several commands. A turn can end only between entries. */
  entryWorkMax: 256,
  /** An entry that has been on its way for longer may be followed by others before it is committed. */
  entryAloneMs: 5,
  /** Those who were just answered have so long to ask again, where so many work at a time; this share is enough. */
  gatherMs: 2,
  gatherMin: 20,
  gatherShare: 0.9,
  /** Entries that leave without such a pause, at most, after pauses in vain. */
  gatherSparedMax: 255,
  /** Proposals that wait for a place in the log; beyond it, the node stops reading from its clients. */
  proposalBacklogSizeMax: 16 * 1024 * 1024,
  /** Entries proposed and not yet committed. */
  uncommittedSizeMax: 32 * 1024 * 1024,
  /** Entries handed out for applying at a time, so that a long catch-up leaves turns for others. */
  committedSizePerReadyMax: 128 * 1024,
  /** After this long a turn ends, even if there is more to apply. */
  turnMs: 20,
  /** What clients' requests may take of one turn altogether, and the reads that are answered in it. */
  clientTurnMs: 10,
  readsTurnMs: 10,
  /** One connection's part of a turn, in time and in requests; the clock is read once in so many. */
  shareMs: 2,
  shareRequestsMax: 1_000,
  shareLook: 16,
  /** Reads of one connection that have no answer yet; until they have, its next requests wait. */
  connectionReadsMax: 1_000,
  /** How often an answer that waits for a job of the ledger is tried again. */
  jobLookMs: 20,
  /** A read without a session waits only so long for a job: a page or a report goes on without that namespace. */
  jobReadWaitMs: 2_000,
  /** A number in doubt for longer is a warning: by then the receiver of its document has long answered. */
  doubtAgeMs: 3_600_000,
  stuckLock: {
    /** Requests have waited this long for one hold. */
    waitMs: 600_000,
    /** A wait that begins within this time after the end of another one continues it. */
    pauseMs: 300_000,
    /** One hold has turned requests away that came this far apart. */
    refusingMs: 3_600_000,
    /** A hold of this age has refused a request, such as the next run of a nightly job. */
    oldHoldMs: 12 * 3_600_000,
    /** A refusal counts this long, so that a nightly job repeats it in time. */
    refusalMemoryMs: 26 * 3_600_000,
    /** Holds whose refusals a member remembers. */
    holdsMax: 4_096,
    /** Holders in one namespace whose stuck locks an examination can name or count. */
    namedMax: 100,
    /** Bytes of the further names of one holder. They must fit into a command that people paste. */
    namesSizeMax: 3_000,
  },
  /** A report of this age is good enough for whoever asks next. */
  statusAgeMs: 50,
  /** When memory is tight, the report of who takes it walks the largest tables. It is reused for this time. */
  capacityAgeMs: 3_000,
  /** While memory is tight and nobody asks, it is made this often, for the log. */
  capacityTightLookMs: 30_000,
  /** The log says again that memory is tight only after it was not for this time. */
  capacityCalmMs: 600_000,
  /** A walk over all namespaces that takes `quickMs` or more is followed by a rest of `restFactor` times as long. */
  walk: { quickMs: 10, restFactor: 200, restMsMax: 60_000 },
  /**
   * Bytes of entries in one append message, if it has several. A member reads a message in one go: a thousand small entries
   * take it a tenth of a second, and a mebibyte of them longer than the others wait for a sign of life.
   */
  appendSizeMax: 128 * 1024,
  /** Append messages on their way to one peer. */
  inflightMessagesMax: 256,
  /** Bytes of appends on their way to one peer. */
  inflightSizeMax: 16 * 1024 * 1024,
  /** A heartbeat's time in ticks of Raft's clock: at most so many, each at least so long. */
  ticksPerHeartbeatMax: 5,
  tickMsMin: 5,
  /** Cluster time after which the next entry is followed by a checkpoint, so that members compare their ledgers. */
  checkpointMs: 10_000,
  /** A member says that it has all of a snapshot, and does not follow: pause before it is tried again. */
  snapshotInVainMs: 10_000,
  /** A member that has got a snapshot and does not go on from there for so long: the log is not kept for it any more. */
  snapshotFollowMs: 30_000,
  /** Rows that one checkpoint takes in one go, which takes 30 µs each during a full collection; fewer would write again what soon changes again. */
  changedRowsMax: 5_000,
  /** Followers hear of a commit after so long, if no append or heartbeat has told them before. */
  commitTellMs: 5,
  /** A peer whose socket holds more unsent bytes than this gets no further messages until it drains. */
  peerBacklogSizeMax: 32 * 1024 * 1024,
  /**
   * Read from one member in one turn of the event loop: whoever sends all that was missed must not keep this node from
   * giving signs of life.
   */
  peerTurnSizeMax: 128 * 1024,
  /** One frame between peers: an append message with its head. */
  peerFrameSizeMax: 8 * 1024 * 1024,
  /** A greeting between members. Until it has come, nothing longer is kept for a connection. */
  greetingSizeMax: 8 * 1024,
  /** Terms, and indexes of entries: more no cluster gets to. Whatever follows from one fits into a message. */
  termMax: 2 ** 40,
  indexMax: 2 ** 46,
  /** The last moment that a date can say, epoch milliseconds. */
  wallMsMax: 8.64e15,
  /** Clocks of members that are further apart are spoken of. */
  clockOffsetMs: 30_000,
  /** The clock of a member that was silent for longer does not count. */
  clockHeardMs: 60_000,
  /** A term so far above one's own comes from no election: a member that holds some log refuses it. */
  termsAheadMax: 1_000_000,
  /** One that sent what cannot be true is refused for so long, and twice as long each time that follows soon. */
  distrustMsMin: 1_000,
  distrustMsMax: 60_000,
  /** Connections to the port for members: each needs one, and one for a snapshot. */
  peerConnectionsMax: 256,
  /** Pause between two questions what another member's log holds, while a doubt keeps this node from taking part. */
  historyAskMs: 1_000,
  /** A disk hangs if writes of the log wait and none is finished for so long. A slow disk finishes some. */
  diskHangsMs: 15_000,
  /** After so long without a write, an examination of the leader causes one. */
  diskIdleMs: 30_000,
  /** Backups that are read at a time, and how long one may be left alone: it keeps old rows on the disk. */
  backupsMax: 2,
  backupIdleMs: 60_000,
  /** Before a scheduled backup that is due already; and after one that failed. */
  backupPauseMs: 60_000,
  backupRetryMs: 600_000,
  /** A stop waits so long for what its disk still has to write. */
  closeMs: 10_000,
  /** The same for each part, such as one whose hardlock hangs. */
  partStopMs: 8_000,
  /** A stop waits for a backup that is being written, and for no drive that hangs. */
  backupStopMs: 5_000,
  /** An examination waits so long for a look at the backups. If the look takes far longer, they cannot be read. */
  backupLookMs: 2_000,
  backupHangsMs: 60_000,
  /** A last good backup that is older than so many intervals is warned of. */
  backupOverdue: 2,
  /** Ids that greeted and are in nobody's list of members: what is remembered of them is bounded. */
  strangersMax: 64,
  /** The shortest and the longest silence that a member may ask the others to bear. */
  silenceMsMin: 1_000,
  silenceMsMax: 120_000,
  /** On the only path to a member, there are two beats in an election time-out, but they are at least so far apart. */
  beatMsMin: 250,
  /** Such beats of one end in the silence that the other end bears. */
  beatsPerSilence: 8,
  /** A beat may be late by this share of its interval, to leave together with other frames. */
  beatSlack: 0.25,
  /** On the only path to a member, one in so many beats asks for an echo. */
  beatsPerEcho: 2,
  /** An idle follower answers only every second heartbeat, if an election time-out has at least so many. */
  sparseAnswersHeartbeatsMin: 10,
  /** Addresses of one member for the others: one for each path between the machines. */
  pathsMax: 4,
  /** Beats in an election time-out where there are two paths: a cut must be noticed long before anybody stands. */
  beatsPerElection: 10,
  /** A path is left when its answers are this many beats further behind than those of another. */
  lateBeats: 3,
  /** The first path of the list is used again after it was good for this time: each change costs a moment. */
  pathTrustMs: 10_000,
  /**
   * In election time-outs. A leader that answers again after such a silence counts as slow for some time, and gets extra time.
   * With the turns of the candidates, the whole wait stays below two time-outs, as `timing.electionMs` promises.
   */
  slowLeader: { afterElections: 0.5, forElections: 60, extraElections: 0.8 },
  /** Probes of a silent leader's machine are so many to an election time-out. */
  probeGapsPerElection: 50,
  /** Each has at least so many round trips for its answer. The next one does not wait for that. */
  probeAnswerRoundTrips: 1.5,
  /** They begin after so many of these gaps, and when a heartbeat is at least so many ticks late. */
  probeAfterGaps: 7,
  probeLateTicks: 2,
  /** The machine is gone after so many probes without an answer. With 5 % loss each way, all fail once in 100,000 times. */
  probes: 5,
  /** The same for `lossyElections` election time-outs after a probe was lost. */
  probesLossy: 12,
  lossyElections: 20,
  /** Later probes also go to the port for clients. */
  probesAtOnePort: 3,
  /** The last probe has so many gaps for its answer. */
  probeLastGaps: 2,
  /** The round trip to a member is the shortest of so many. */
  roundTrips: 4,
  /** While nobody leads, an attempt to reach a member is given up after one election time-out, but not before. */
  dialMsMin: 500,
  /** One of another incarnation that was met counts in health for this time, and is spoken of once in that. */
  strangerRememberedMs: 15_000,
  strangerSaidMs: 60_000,
  /** A snapshot's stream that brings nothing for so long is given up: its sender may be gone without a word. */
  snapshotIdleMs: 15_000,
  /** Answers to so many connections leave together: while they are read there, the next ones are made here. */
  unsentConnectionsMax: 16,
  /** File descriptors that clients never take: the log, the ledger, members, the admin port. */
  descriptorsReserve: 192,
  /** Before a hand-over clients get this time to connect to the next leader: the first, some more for each, and no more than the last. */
  noticeMsMin: 50,
  noticeClientMs: 5,
  noticeMsMax: 1_000,
  /** A connection that stands by hears this late that another member leads, or none. */
  standbyNewsMs: 200,
  /** The failover of many takes longer: so long for each, and at most. */
  standbyNewsEachMs: 1,
  standbyNewsMsMax: 1_000,
  /** So many of them hear in one turn. */
  standbyNewsPerTurn: 32,
  /** Client connections of one node, where the system gives that many descriptors. */
  connectionsMax: 20_000,
  /** A client's socket that holds more unsent bytes gets no others until it drains: they gather in one piece. */
  clientSocketSizeMax: 64 * 1024,
  /** A client that reads so slowly that this much waits for it is disconnected; its session lives on. */
  clientBacklogSizeMax: 16 * 1024 * 1024,
  /** Clients that one member relays to the leader, and that a leader takes by others; and the time to reach the leader. */
  relaysMax: 1_000,
  relayDialMs: 500,
  relayAddressLengthMax: 100,
  /** Time for a new connection to say hello. */
  helloTimeoutMs: 5_000,
  /** A hello without good credentials is answered so late, and only for so many at a time; others get no answer. */
  helloDeniedMs: 250,
  helloDeniedMax: 64,
  /** While the minimum life of a session runs, the log gets the cluster time at least so often. */
  timeNoteMs: 60_000,
  /** Lines of one kind that others can cause are written once in this time, with how often; kinds beyond a number are one. */
  rareLogMs: 1_000,
  rareLogKindsMax: 256,
  /** Log lines that wait for their destination, in characters; a full pipe and one that fails are tried again after this. */
  logBacklogSizeMax: 4 * 1024 * 1024,
  logFullPauseMs: 50,
  logRetryMs: 500,
  /** Pause before an address that is not there yet, or still in use, is tried again. */
  listenRetryMs: 1_000,
  /** A frame before the hello is answered: only a hello makes sense. */
  helloSizeMax: 8 * 1024,
  /** Bytes of frames that have not come to their end, of all clients together; the oldest frame goes first. */
  unfinishedSizeMax: 64 * 1024 * 1024,
  /** A frame that began must end within this time. */
  frameTimeoutMs: 30_000,
  frameLookMs: 1_000,
  /** Connections to the admin port: beyond it the one that was idle longest goes. A balancer needs one at a time. */
  adminConnectionsMax: 100,
  /** Time for a handshake, and for the head of a request; for a whole request; between two; how often it is looked at. */
  adminHeadersMs: 2_000,
  adminRequestMs: 5_000,
  adminIdleMs: 15_000,
  adminLookMs: 500,
  /** Sessions that one principal has here at a time. */
  principalSessionsMax: 10_000,
  /** The key of a session, as the ledger knows it. */
  sessionKeySize: wireLimits.sessionKeySize,
  /** A client's connection that brings nothing for so long is asked by the system whether it is still there. */
  keepAliveMs: 15_000,
  /** The end of a certificate is warned of so long before. */
  certificateWarningMs: 30 * 86_400_000,
  certificateWarningPauseMs: 86_400_000,
  /** Clients whose last certificate a node remembers, and for how long: longer than from one nightly job to the next. */
  clientCertificatesMax: 1_000,
  clientCertificateMemoryMs: 2 * 86_400_000,
  renewalNoticeSizeMax: 65_536,
  /** Tokens in one configuration, and certificates that count no longer. */
  tokensMax: 1_000,
  /** Names by which browsers may call the gateway, in one configuration. */
  hostsMax: 100,
  revokedMax: 10_000,
  /** Entries of `access.rights`, and namespaces in one. */
  rightsMax: 1_000,
  /** Reads that wait for one round of ReadIndex. */
  readsMax: 100_000,
  /** Events kept in memory for watches that resume. */
  watchEventsMax: 65_536,
  /** Requests of one connection that wait for the answer to the same call. */
  callsPerWaitMax: 16,
  /** A watch hears this soon how far the node has looked for it. */
  watchProgressMs: 200,
  /** Marks of one connection that wait until this node serves. A gateway shows those of its callers. */
  unjudgedMarksMax: 64,
  /** Watches of one connection. */
  watchesPerConnectionMax: 64,
  /** A starting member waits no longer for the word of a member that is there and does not answer. */
  voicesMs: 3_000,
  /** Who answers at an address is asked; no answer within this time is none. */
  askTimeoutMs: 1_500,
  /** A process that was not heard from for so many election time-outs, and is not where it was, is gone. */
  goneElections: 3,
  /** Greetings of one process that wait until it is known whether it is the member. */
  trialWaitersMax: 8,
  /** Pause before an address that a member claims is dialed again, if it was not met there. */
  moveRetryMs: 5_000,
  /** What stays wrong with a member is said again after this pause. */
  troubleLogMs: 60_000,
  /** Pause between attempts to reach a peer. */
  redialMsMin: 20,
  redialMsMax: 500,
  /** The same while nobody leads. */
  redialMsUnled: 100,
  /**
   * The same, and for how many attempts, when a connection has just been lost. The system closes the connections of a process
   * that is killed before its port: until then an attempt is taken and ends at once, and says nothing.
   */
  redialMsLost: 2,
  redialsLost: 10,
  /** A duty timer later than this means that the process stood still: silence of clients is not theirs. */
  stallMs: 250,
  /** Digests of the ledger remembered for comparison between members. */
  digestsMax: 64,
  /** The vendor's answer to an online validation. */
  validationAnswerSizeMax: 16 * 1024,
  /** Pause between two words in the log on whom this node waits for. */
  waitingLogMs: 10_000,
  /** The virtual address's lifetime in the kernel, unless one is configured. */
  addressLifetimeMs: 3_000,
  /** Its lease, in election time-outs: a pause that costs no election must not cost the address. */
  addressLeaseElections: 1.4,
  addressLeaseMsMin: 700,
  /** No process starts and becomes the leader faster. */
  processStartMsMin: 30,
  /** Heartbeats between two tries of a leader whose machine cannot have the virtual address to hand over. */
  addressHandOverTicks: 100,
  /** Where a program takes the address, the first try comes after so many times `commandSeconds`. */
  addressProgramTimes: 1.5,
  /** For this time health speaks of a helper process for the address that died. */
  addressHelperMs: 600_000,
  /** Members of one cluster. */
  membersMax: wireLimits.membersMax,
  /** Numbers that a new member may pass over: those below the largest are never used, so a slip must not use them up. */
  memberIdsSkippedMax: 100,
} as const
