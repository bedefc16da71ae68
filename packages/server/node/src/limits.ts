import { limits as wireLimits } from '@tranca/protocol'

/**
 * The named limits of one cluster member, such as those on queues, frames, retries and lists. Sizes are in bytes, and
 * times are in milliseconds.
 */
export const limits = {
  /** The maximum number of hardlocks (USB or TPM keys) of one member. */
  hardlocksMax: 4,
  /** The timeout for checking that a hardlock (USB or TPM key) is present. A slower device is treated as missing. */
  hardlockPresenceMs: 1_000,
  /** The timeout for a hardlock (USB or TPM key) to answer a challenge. A slow USB key needs 300 ms. */
  hardlockAnswerMs: 3_000,
  hardlockOpenMs: 10_000,
  /**
   * The interval at which a member searches for another hardlock (USB or TPM key) while the open device is not valid,
   * for example because the license key does not list it.
   */
  hardlockOtherMs: 10_000,
  /**
   * The minimum time between two challenges to one hardlock (USB or TPM key), so that other members cannot keep the
   * device busy. The first challenges, which this member needs to become eligible as leader, do not wait.
   */
  hardlockPauseMs: 200,
  /**
   * The interval at which each member reports to the other members which hardlock (USB or TPM key) it can prove to
   * have.
   */
  hardlockReportMs: 5_000,
  /** The age after which another member's report about its hardlocks (USB or TPM keys) is ignored. */
  hardlockReportAgeMs: 15_000,
  /**
   * The delay between the start of a Raft term and the signing of hardlock (USB or TPM key) proofs for the next term.
   * Signing at once would slow down the clients that are reconnecting.
   */
  hardlockNewTermMs: 300,
  /**
   * The interval at which the leader commits a new challenge for the hardlocks (USB or TPM keys). In later elections, a
   * candidate proves that it has a hardlock by answering a committed challenge.
   */
  hardlockEscrowMs: 300_000,
  /**
   * The number of election timeouts without a leader after which a voter accepts a candidate that has no hardlock (USB
   * or TPM key).
   */
  caretakerElections: 2,
  /** The timeout for the response when one member challenges the hardlock (USB or TPM key) of another member. */
  hardlockMeetingMs: 3_000,
  /**
   * The number of periodic challenges that another member's hardlock (USB or TPM key) may miss and still be considered
   * present.
   */
  hardlockMeetingsMissed: 1,
  hardlockMessageSizeMax: 1_024,
  hardlockQuestionsPerMinute: 10,
  /**
   * The number of consecutive wrong responses after which another member's hardlock (USB or TPM key) is not challenged
   * for `hardlockQuarantineMs`.
   */
  hardlockFailuresMax: 5,
  hardlockQuarantineMs: 600_000,
  /** The maximum number of attempts at a requested transfer of leadership. Clients wait during the attempts. */
  handOverAttempts: 3,
  /**
   * The maximum total size of the commands that are batched into one Raft entry. A larger command gets an entry to
   * itself (docs/internals/requests.md, "How a request flows").
   */
  entrySizeMax: 1024 * 1024,
  /**
   * The maximum work in a Raft entry that has several commands. A command is one unit of work, or one unit for each
   * lock, reserved number or bundled command that it contains. The limit exists because a member can yield to the event
   * loop only between entries.
   */
  entryWorkMax: 256,
  /**
   * The time for which the leader proposes no further Raft entry while an earlier entry is uncommitted. After this
   * time, the leader may propose the next entry without waiting for the commit.
   */
  entryAloneMs: 5,
  /**
   * The maximum time for which a busy leader delays the next Raft entry, so that clients that just got a response can
   * add their next request to that entry.
   */
  gatherMs: 2,
  /**
   * The minimum load at which the leader delays the next Raft entry to batch more commands. The load is the number of
   * commands that were just applied, plus those that are queued.
   */
  gatherMin: 20,
  /**
   * The fraction of the expected commands that must be queued to end the leader's batching delay early. The leader
   * expects as many commands as were just applied or already queued when the delay began.
   */
  gatherShare: 0.9,
  /**
   * The maximum number of consecutive Raft entries that the leader proposes without a batching delay. The leader skips
   * the delay for more and more entries (a backoff) if its delays collect too few commands.
   */
  gatherSparedMax: 255,
  /**
   * The maximum total size of the commands that wait to be appended to the Raft log. Above this size, the member stops
   * reading from its clients.
   */
  proposalBacklogSizeMax: 16 * 1024 * 1024,
  /** The maximum total size of the Raft entries that are proposed but not yet committed. */
  uncommittedSizeMax: 32 * 1024 * 1024,
  /**
   * The maximum size of the committed entries that Raft returns for applying in one batch, so that a long catch-up does
   * not block the event loop.
   */
  committedSizePerReadyMax: 128 * 1024,
  /** The time budget for applying Raft entries in one event loop turn. The remaining entries wait for the next turn. */
  turnMs: 20,
  /** The time budget for the requests of all clients together in one event loop turn. */
  clientTurnMs: 10,
  /** The time budget for answering confirmed reads in one event loop turn. */
  readsTurnMs: 10,
  /** The time budget for the requests of one client connection in one event loop turn. */
  shareMs: 2,
  /** The maximum number of requests of one client connection that are handled in one event loop turn. */
  shareRequestsMax: 1_000,
  /** The number of requests that are handled between two readings of the clock, when a time budget is enforced. */
  shareLook: 16,
  /**
   * The maximum number of unanswered reads on one client connection. At this limit, the connection's next requests
   * wait.
   */
  connectionReadsMax: 1_000,
  /**
   * The polling interval for a response that must wait until a job of the ledger (long work, done in steps) has
   * finished.
   */
  jobLookMs: 20,
  /**
   * The maximum time that a read without a session waits for a job of the ledger (long work, done in steps) in one
   * namespace. After this time, the web page or report continues without that namespace.
   */
  jobReadWaitMs: 2_000,
  /**
   * The age at which a number in doubt (an invoice number that may or may not have been used) causes a warning. By
   * then, the receiver of the invoice has long since responded, so the doubt should have been resolved.
   */
  doubtAgeMs: 3_600_000,
  stuckLock: {
    /** A lock is reported as stuck when requests have waited this long for the same holder to release it. */
    waitMs: 600_000,
    /**
     * The maximum gap between two requests that wait for the same lock, if their waits are to count as one long wait. A
     * long wait makes the lock be reported as stuck.
     */
    pauseMs: 300_000,
    /**
     * A lock is reported as stuck when requests that are this far apart in time have failed because of the same holder.
     */
    refusingMs: 3_600_000,
    /**
     * A lock is reported as stuck when it has been held this long and a request for it is refused. For example, the
     * next run of a nightly job finds that the previous run still holds the lock.
     */
    oldHoldMs: 12 * 3_600_000,
    /**
     * The time for which a refused lock request remains evidence of a stuck lock. It is longer than a day, so that a
     * nightly job is refused again before the evidence expires.
     */
    refusalMemoryMs: 26 * 3_600_000,
    /** The maximum number of held locks for which a member remembers the refused requests. */
    holdsMax: 4_096,
    /**
     * The maximum number of holders in one namespace whose stuck locks the `node.examine` diagnostic lists or counts.
     */
    namedMax: 100,
    /**
     * The maximum total size of the lock names that a report of stuck locks lists for one holder, after the holder's
     * first lock. Above it, the report gives only their number. The names must fit into a command line that people
     * paste.
     */
    namesSizeMax: 3_000,
  },
  /** The time for which a member caches its status report and reuses it for further requests. */
  statusAgeMs: 50,
  /**
   * The cache time of the report of what uses the ledger's memory. When memory is low, building this report scans the
   * largest tables.
   */
  capacityAgeMs: 3_000,
  /**
   * The interval at which a member rebuilds the report of memory use while memory is low, so that the log gets a
   * warning even if nobody requests the report.
   */
  capacityTightLookMs: 30_000,
  /** The time for which the ledger must have had enough memory before a new shortage is logged as a warning again. */
  capacityCalmMs: 600_000,
  /**
   * The throttling of scans over all namespaces. If a scan takes `quickMs` or more, its result is cached for
   * `restFactor` times its duration, but at most for `restMsMax`.
   */
  walk: { quickMs: 10, restFactor: 200, restMsMax: 60_000 },
  /**
   * The maximum total size of the entries in one Raft append message, unless it has only one entry. The receiver blocks
   * its event loop while it processes a message. A thousand small entries take 0.1 s, and a mebibyte of them would
   * block it for longer than the other members wait for a heartbeat.
   */
  appendSizeMax: 128 * 1024,
  /** The maximum number of unacknowledged Raft append messages to one member. */
  inflightMessagesMax: 256,
  /** The maximum total size of the unacknowledged Raft append messages to one member. */
  inflightSizeMax: 16 * 1024 * 1024,
  /** The maximum number of Raft clock ticks into which one heartbeat interval is divided. */
  ticksPerHeartbeatMax: 5,
  /** The minimum duration of one Raft clock tick, when a heartbeat interval is divided into ticks. */
  tickMsMin: 5,
  /**
   * The interval between checkpoints, in cluster time (the replicated clock). The first entry of each interval triggers
   * a checkpoint, so that members compare their ledgers regularly.
   */
  checkpointMs: 10_000,
  /**
   * The delay before a snapshot is sent again to a member that reported already having the snapshot's data, but whose
   * log made no progress.
   */
  snapshotInVainMs: 10_000,
  /**
   * The time for which the leader keeps log entries for a member that has received a snapshot but makes no further
   * progress.
   */
  snapshotFollowMs: 30_000,
  /**
   * The number of changed ledger rows that triggers a checkpoint. The process is blocked while it gathers the rows for
   * a checkpoint (30 µs per row if a full garbage collection is running), so the number must not be large. A smaller
   * number would write frequently changing rows too often.
   */
  changedRowsMax: 5_000,
  /**
   * The delay after which the leader sends the new commit index to its followers, unless an append or a heartbeat has
   * already carried it.
   */
  commitTellMs: 5,
  /**
   * The maximum number of unsent bytes in the socket to another member. Above this size, that member gets no further
   * messages until the socket drains.
   */
  peerBacklogSizeMax: 32 * 1024 * 1024,
  /**
   * The maximum number of bytes read from another member in one event loop turn. A member that sends a large backlog
   * must not prevent this member from sending heartbeats.
   */
  peerTurnSizeMax: 128 * 1024,
  /** The maximum size of one frame between members. A Raft append message with its header must fit. */
  peerFrameSizeMax: 8 * 1024 * 1024,
  /**
   * The maximum size of the greeting (handshake message) between members. Until the greeting has arrived, a connection
   * accepts no larger frame.
   */
  greetingSizeMax: 8 * 1024,
  /** The largest valid Raft term. No real cluster reaches it, and the terms that follow it still fit into a message. */
  termMax: 2 ** 40,
  /**
   * The largest valid Raft log index. No real cluster reaches it, and the indexes that follow it still fit into a
   * message.
   */
  indexMax: 2 ** 46,
  /** The largest time that a JavaScript `Date` can represent, in epoch milliseconds. */
  wallMsMax: 8.64e15,
  /** The largest tolerated difference between the wall clocks of members. A larger difference causes a warning. */
  clockOffsetMs: 30_000,
  /**
   * The maximum age of another member's last report of its wall clock. The clock of a member that was silent for longer
   * is ignored.
   */
  clockHeardMs: 60_000,
  /**
   * The maximum distance by which a received Raft term may exceed the member's own term. Elections cannot cause a
   * larger jump, so a member that has committed entries rejects the message.
   */
  termsAheadMax: 1_000_000,
  /**
   * The initial time for which a member is refused after it sent an invalid or impossible message. The time doubles, up
   * to `distrustMsMax`, each time that this happens again soon.
   */
  distrustMsMin: 1_000,
  distrustMsMax: 60_000,
  /**
   * The maximum number of connections to the port for members, not counting those of relayed clients. Each other member
   * needs one connection, and one more for a snapshot.
   */
  peerConnectionsMax: 256,
  /**
   * The minimum time between two queries about the logs of the other members. A member repeats the query while it
   * rejects a leader that may lack some of the member's entries.
   */
  historyAskMs: 1_000,
  /**
   * The disk is considered hung if writes to the Raft log are pending and none finishes within this time. A disk that
   * is merely slow finishes some.
   */
  diskHangsMs: 15_000,
  /**
   * The time without a disk write after which the `node.examine` diagnostic makes the leader write an empty entry, to
   * test the disk.
   */
  diskIdleMs: 30_000,
  /** The maximum number of backups that clients may download at the same time. */
  backupsMax: 2,
  /** The idle timeout for the download of a backup. An open download keeps old ledger rows on the disk. */
  backupIdleMs: 60_000,
  /**
   * The minimum delay before a scheduled backup starts, even if the backup is already due. It is also the first delay
   * before a failed `backup.command` is repeated. That delay doubles up to `backupRetryMs`.
   */
  backupPauseMs: 60_000,
  /** The delay before a scheduled backup that has failed is tried again. */
  backupRetryMs: 600_000,
  /** The maximum time that a stopping member waits for its remaining disk writes. */
  closeMs: 10_000,
  /**
   * The maximum time that a stopping member waits for each of its parts (components) to stop. For example, a part may
   * hang on its hardlock (USB or TPM key).
   */
  partStopMs: 8_000,
  /**
   * The maximum time that a stopping member waits for a backup that is being written, so that a hung drive cannot block
   * the stop.
   */
  backupStopMs: 5_000,
  /** The maximum time that the `node.examine` diagnostic waits for the check that the last backup is readable. */
  backupLookMs: 2_000,
  /** The backups are considered unreadable if the check of the last backup takes longer than this time. */
  backupHangsMs: 60_000,
  /** The age of the last successful backup, in backup intervals, at which a warning is reported. */
  backupOverdue: 2,
  /**
   * The maximum number of ids that are remembered for processes that connected as members but are not in the list of
   * members.
   */
  strangersMax: 64,
  /** The shortest idle timeout that a member may request for its connections to other members. */
  silenceMsMin: 1_000,
  /** The longest idle timeout that a member may request for its connections to other members. */
  silenceMsMax: 120_000,
  /**
   * The minimum interval between keep-alive frames to a member that has only one network path. The interval is half an
   * election timeout, but never less than this value.
   */
  beatMsMin: 250,
  /**
   * The idle timeout of a connection between members, as a multiple of the usual interval between keep-alive frames
   * (beats).
   */
  beatsPerSilence: 8,
  /**
   * The fraction of its interval by which a keep-alive frame (beat) may be delayed, so that it shares a packet with
   * other frames.
   */
  beatSlack: 0.25,
  /** The number of keep-alive frames (beats) per echo request (ping) to a member that has only one network path. */
  beatsPerEcho: 2,
  /**
   * An idle follower may answer only every second heartbeat, but only if the election timeout is at least this many
   * heartbeat intervals long.
   */
  sparseAnswersHeartbeatsMin: 10,
  /**
   * The maximum number of addresses at which the other members reach one member. There is one address for each network
   * path between the machines.
   */
  pathsMax: 4,
  /**
   * The number of keep-alive frames (beats) per election timeout if members have several network paths. A broken path
   * must be detected long before an election starts.
   */
  beatsPerElection: 10,
  /**
   * A member switches to another network path when the path in use has this many more unanswered pings than the other
   * path. One ping is sent with each keep-alive frame (beat).
   */
  lateBeats: 3,
  /**
   * The time for which the preferred (first) network path must have worked before a member switches back to it. Each
   * switch causes a short delay.
   */
  pathTrustMs: 10_000,
  /**
   * The settings that give a slow leader more time before an election; all values are in election timeouts. A leader
   * that responds again after a silence of `afterElections` is considered slow for `forElections`. During that time,
   * followers wait `extraElections` longer before an election. The total wait, including the delays between candidates,
   * stays below the two timeouts that the setting `timing.electionMs` promises.
   */
  slowLeader: { afterElections: 0.5, forElections: 60, extraElections: 0.8 },
  /**
   * The number of probe intervals in one election timeout. A probe is a TCP connect by which a follower checks whether
   * the machine of a silent leader is still up.
   */
  probeGapsPerElection: 50,
  /**
   * The minimum time, in network round trips, that a follower allows for the response to a probe (TCP connect) of the
   * leader's machine. The next probe is sent without waiting for that response.
   */
  probeAnswerRoundTrips: 1.5,
  /**
   * The time without a message from the leader after which a follower starts to probe the leader's machine with TCP
   * connects. The unit is the interval between two probes.
   */
  probeAfterGaps: 7,
  /**
   * The number of Raft ticks by which a heartbeat must be late before a follower probes the leader's machine with TCP
   * connects.
   */
  probeLateTicks: 2,
  /**
   * The number of unanswered probes (TCP connects) after which the leader's machine is considered down. With 5 % packet
   * loss in each direction, all probes fail by chance once in 100,000 times.
   */
  probes: 5,
  /**
   * The number of unanswered probes (TCP connects) after which the leader's machine is considered down if the network
   * has recently lost a probe.
   */
  probesLossy: 12,
  /**
   * The number of election timeouts for which the network is considered lossy after a probe (TCP connect) of the leader
   * was lost.
   */
  lossyElections: 20,
  /**
   * The number of probes (TCP connects to a silent leader) that use only the port for members. Later probes also use
   * the port for clients.
   */
  probesAtOnePort: 3,
  /**
   * The time, in probe intervals, that a follower waits for the response to its last probe (TCP connect) of the
   * leader's machine.
   */
  probeLastGaps: 2,
  /**
   * The number of recent round-trip measurements that are kept for each member. The shortest one is used as the
   * round-trip time.
   */
  roundTrips: 4,
  /**
   * The minimum timeout for connecting to another member. While there is no leader, the timeout is one election
   * timeout, but never less than this value.
   */
  dialMsMin: 500,
  /**
   * The time for which the health report shows that a member of another incarnation (the cluster before or after a
   * restore) was contacted.
   */
  strangerRememberedMs: 15_000,
  /**
   * The minimum time between two log lines about a member of another incarnation (the cluster before or after a
   * restore).
   */
  strangerSaidMs: 60_000,
  /** The idle timeout for receiving a snapshot. The sender may have died without closing the connection. */
  snapshotIdleMs: 15_000,
  /**
   * The number of client connections with pending responses at which the member flushes them together. Those clients
   * can then read while the member produces the next responses.
   */
  unsentConnectionsMax: 16,
  /**
   * The number of file descriptors that client connections may never use. They are reserved for the Raft log, the
   * ledger, the other members and the admin port.
   */
  descriptorsReserve: 192,
  /** The base time that clients get to connect to the next leader before leadership is transferred. */
  noticeMsMin: 50,
  /**
   * The additional time, per client, that clients get to connect to the next leader before leadership is transferred.
   */
  noticeClientMs: 5,
  /** The maximum time that clients get to connect to the next leader before leadership is transferred. */
  noticeMsMax: 1_000,
  /**
   * The minimum delay before a member notifies its standby connections (spare client connections without a session)
   * that another member leads, or that there is no leader.
   */
  standbyNewsMs: 200,
  /**
   * The delay, per standby (spare client) connection, before these connections are notified of a change of leader. A
   * failover with many clients takes longer.
   */
  standbyNewsEachMs: 1,
  /** The maximum delay before standby (spare client) connections are notified of a change of leader. */
  standbyNewsMsMax: 1_000,
  /**
   * The maximum number of standby (spare client) connections that are notified of a change of leader in one event loop
   * turn.
   */
  standbyNewsPerTurn: 32,
  /** The maximum number of client connections of one member, if the operating system allows enough file descriptors. */
  connectionsMax: 20_000,
  /**
   * The number of unsent bytes in a client's socket above which the member stops writing to it. Further responses
   * collect in one buffer until the socket drains.
   */
  clientSocketSizeMax: 64 * 1024,
  /**
   * The number of unsent bytes at which a client that reads too slowly is disconnected. The client's session stays
   * alive.
   */
  clientBacklogSizeMax: 16 * 1024 * 1024,
  /**
   * The maximum number of clients that a follower relays (proxies) to the leader. It also limits the relayed clients
   * that a leader accepts.
   */
  relaysMax: 1_000,
  /** The initial timeout for a follower to reach the leader on behalf of a client that it relays (proxies). */
  relayDialMs: 500,
  relayAddressLengthMax: 100,
  /** The time within which a new connection must send its `hello` (handshake) message. */
  helloTimeoutMs: 5_000,
  /** The delay before a member responds to a client's `hello` (handshake) that has invalid credentials. */
  helloDeniedMs: 250,
  /**
   * The maximum number of delayed responses to invalid credentials that may be pending. Further clients with invalid
   * credentials are disconnected without a response.
   */
  helloDeniedMax: 64,
  /**
   * The maximum interval at which the leader writes the cluster time to the Raft log while a session is within its
   * minimum lifetime (a period in which it cannot expire). A new leader computes the remaining lifetime from the last
   * written time.
   */
  timeNoteMs: 60_000,
  /**
   * The rate limit for log lines that remote processes can trigger: one line of each kind in this time, with the number
   * of occurrences.
   */
  rareLogMs: 1_000,
  /**
   * The maximum number of kinds of log lines that are rate-limited separately. All further kinds share one rate limit.
   */
  rareLogKindsMax: 256,
  /** The maximum number of characters of log lines that are buffered until the log's destination accepts them. */
  logBacklogSizeMax: 4 * 1024 * 1024,
  /** The delay before log lines are written again to a pipe that was full. */
  logFullPauseMs: 50,
  /** The delay before log lines are written again after a write error. */
  logRetryMs: 500,
  /** The delay before a member tries again to listen on an address that does not exist yet or is still in use. */
  listenRetryMs: 1_000,
  /**
   * The maximum size of a client's frame before the handshake is complete. Only a `hello` message is valid at that
   * time.
   */
  helloSizeMax: 8 * 1024,
  /**
   * The maximum total size of the partly received frames of all clients. Above this size, the connection with the
   * oldest partial frame is closed first.
   */
  unfinishedSizeMax: 64 * 1024 * 1024,
  /** The time within which a client must finish sending a frame that it has started. */
  frameTimeoutMs: 30_000,
  frameLookMs: 1_000,
  /**
   * The maximum number of connections to the admin port. Above it, the connection that was idle longest is closed. A
   * load balancer needs only one at a time.
   */
  adminConnectionsMax: 100,
  /** The timeout on the admin port for a TLS handshake, and for the headers of an HTTP request. */
  adminHeadersMs: 2_000,
  /** The timeout on the admin port for receiving a whole HTTP request. */
  adminRequestMs: 5_000,
  /** The time for which the admin port keeps an idle connection open between two HTTP requests. */
  adminIdleMs: 15_000,
  /** The interval at which the admin port checks its connections for timeouts. */
  adminLookMs: 500,
  /**
   * The maximum number of sessions that one principal (the name in a certificate or token) may have on this member at
   * the same time.
   */
  principalSessionsMax: 10_000,
  /** The maximum number of lock leases that one principal (the name in a certificate or token) may have at this member. */
  principalLeasesMax: 10_000,
  /** The size of a session's key as the ledger stores it. */
  sessionKeySize: wireLimits.sessionKeySize,
  /** The idle time after which TCP keep-alive checks whether a client is still connected. */
  keepAliveMs: 15_000,
  /** The time before the expiry of a certificate at which warnings begin. */
  certificateWarningMs: 30 * 86_400_000,
  certificateWarningPauseMs: 86_400_000,
  /** The maximum number of clients whose last certificate a member remembers. */
  clientCertificatesMax: 1_000,
  /**
   * The time for which a member remembers a client's last certificate. It is longer than the time between two runs of a
   * nightly job.
   */
  clientCertificateMemoryMs: 2 * 86_400_000,
  renewalNoticeSizeMax: 65_536,
  /** The maximum number of access tokens in one configuration. */
  tokensMax: 1_000,
  /** The maximum number of host names in one configuration by which browsers may call the HTTP gateway. */
  hostsMax: 100,
  /** The maximum number of revoked certificates in one configuration. */
  revokedMax: 10_000,
  /** The maximum number of entries in the setting `access.rights`, and of namespaces in one entry. */
  rightsMax: 1_000,
  /** The maximum number of reads that may wait for Raft's ReadIndex confirmation. */
  readsMax: 100_000,
  /** The maximum number of events kept in memory, so that a client can resume a watch (subscription to events). */
  watchEventsMax: 65_536,
  /**
   * The maximum number of requests on one connection that may wait for the result of the same `session.call` (a command
   * sent for an HTTP client's session). A further retry drops the oldest request.
   */
  callsPerWaitMax: 16,
  /**
   * The delay before the client of a watch (subscription to events) gets a progress report: the ledger revision up to
   * which the member has checked events for that watch.
   */
  watchProgressMs: 200,
  /**
   * The maximum number of marks (signed records of how far the cluster has come) from one connection that wait to be
   * checked until this member serves as leader. One connection can bring many marks, because an HTTP gateway forwards
   * those of all its callers.
   */
  unjudgedMarksMax: 64,
  /** The maximum number of watches (subscriptions to events) on one connection. */
  watchesPerConnectionMax: 64,
  /**
   * The maximum time that a starting member waits for the remaining handshake responses after a quorum has responded.
   * It waits this long only for members that have accepted the connection.
   */
  voicesMs: 3_000,
  /** The timeout for the query that asks which process listens at a member's address. */
  askTimeoutMs: 1_500,
  /**
   * The number of election timeouts of silence after which a member's process is considered dead, if it also does not
   * respond at its last address.
   */
  goneElections: 3,
  /**
   * The maximum number of greetings (handshakes) from one process that may wait for the check that the process really
   * is the member it claims to be.
   */
  trialWaitersMax: 8,
  /** The delay before the new address that a member claims is checked again, after the member did not respond there. */
  moveRetryMs: 5_000,
  /** The interval at which a lasting problem with the connection to a member is logged again. */
  troubleLogMs: 60_000,
  /** The initial delay between attempts to connect to another member. The delay doubles up to `redialMsMax`. */
  redialMsMin: 20,
  redialMsMax: 500,
  /** The maximum delay between attempts to connect to another member while the cluster has no leader. */
  redialMsUnled: 100,
  /**
   * The delay between the first attempts to reconnect after the connection to a member was lost. When a process is
   * killed, the operating system closes its connections before its listening port. In between, an attempt is accepted
   * and closed at once, which does not show whether the process is dead.
   */
  redialMsLost: 2,
  /**
   * The number of attempts to reconnect that use the short delay `redialMsLost` after the connection to a member was
   * lost.
   */
  redialsLost: 10,
  /**
   * If the leader's periodic timer fires more than this late, the process was paused. The silence of clients during the
   * pause is then not counted against their sessions.
   */
  stallMs: 250,
  /**
   * The maximum number of log indexes for which digests (hashes) of the ledger are kept for comparison between members.
   */
  digestsMax: 64,
  /** The maximum size of the vendor's response to an online validation of the license key. */
  validationAnswerSizeMax: 16 * 1024,
  /** The interval between the log lines that say which other members this member is waiting for. */
  waitingLogMs: 10_000,
  /**
   * The default time after which the kernel removes the virtual IP address from the machine, unless the leader renews
   * it. The configuration can override this time.
   */
  addressLifetimeMs: 3_000,
  /**
   * The duration of the leader's lease on the virtual IP address, in election timeouts. A pause that is too short to
   * cause an election must not make the leader lose the address.
   */
  addressLeaseElections: 1.4,
  addressLeaseMsMin: 700,
  /**
   * The longest round-trip time between the leader and a member that still allows a short lease (a faster failover) on
   * the virtual IP address. The leader's machine extends that lease by opening and closing a TCP connection to each
   * member, which takes two round trips and must leave time for a second attempt.
   */
  addressKnockRoundTripMsMax: 35,
  /** A lower bound on the time that a member's process needs to start and become the leader. */
  processStartMsMin: 30,
  /**
   * The number of heartbeats between two attempts to transfer leadership, when the leader's machine cannot take the
   * virtual IP address.
   */
  addressHandOverTicks: 100,
  /**
   * The time that a new leader waits for the administrator's program to assign the virtual IP address, as a multiple of
   * `commandSeconds`. Only after this time may the leader try to transfer leadership.
   */
  addressProgramTimes: 1.5,
  /** The time for which the health report warns that the helper process for the virtual IP address has died. */
  addressHelperMs: 600_000,
  /** The maximum number of members in one cluster. */
  membersMax: wireLimits.membersMax,
  /**
   * The maximum number of unused ids that may be skipped when the id of a new member is chosen. Skipped ids can never
   * be assigned later, so a mistyped large id must not use up all ids.
   */
  memberIdsSkippedMax: 100,
} as const
