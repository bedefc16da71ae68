/** The limits of the wire protocol. A node sends the limits that a client needs in its response to `hello`. */
export const limits = {
  /**
   * The maximum length, in characters, of the serial number, challenge or public key of a hardlock (USB or TPM key).
   * Signatures have their own limit, `hardlockSignatureMax`.
   */
  hardlockTextMax: 64,
  hardlockSignatureMax: 88,
  /**
   * The maximum size of the hashes with which members check a candidate's hardlock (USB or TPM key), in the command
   * `hardlock.escrow`.
   */
  hardlockHashesMax: 64 * 1024,
  hardlockSpentMax: 64,
  /** The maximum size of the body of one frame, in bytes. */
  frameSizeMax: 1_048_576,
  /** The size of the length prefix before each frame body, in bytes. */
  frameHeaderSize: 4,
  /** The maximum size of a name, an owner or a namespace, in bytes of UTF-8. */
  nameSizeMax: 512,
  /** The maximum size of the report on a counter's numbers for an auditor, in bytes. */
  reportSizeMax: 600_000,
  /**
   * The maximum size, in bytes, of the state that one member's `tranca alarm` job shares with the jobs of the other
   * members.
   */
  alarmMemorySizeMax: 65_536,
  /** The maximum size of a sequence value as text, in bytes. The ledger applies a stricter limit. */
  valueSizeMax: 64,
  /** The maximum size of the free-text reason in a request, in bytes. */
  reasonSizeMax: 1_024,
  /**
   * The minimum and maximum length of a free-text reason, in characters. The minimum applies only to the reason for a
   * declared gap in the invoice numbers, because the law requires it there.
   */
  reasonLengthMin: 15,
  reasonLengthMax: 255,
  /** The maximum size of an address (`host:port`), in bytes. */
  addressSizeMax: 256,
  /** The maximum size of the authentication token that a client may send in `hello`, in bytes. */
  authSizeMax: 4_096,
  /**
   * The size in bytes of a session's random key, and of the idempotency key of a command that is sent with
   * `session.call`.
   */
  sessionKeySize: 16,
  /** The maximum size of a mark (the signed record of the cluster's progress), in bytes. */
  markSizeMax: 256,
  /**
   * The maximum size, in bytes, of the name of the client or members that proved that the cluster was set back to older
   * data.
   */
  witnessSizeMax: 768,
  /** The maximum number of responses that one request may acknowledge. */
  acksMax: 65_536,
  /** The maximum number of unanswered request ids that one `session.resume` may list. */
  outstandingMax: 65_536,
  /**
   * The maximum number of locks in one atomic acquire or release. That many names still fit into one frame, even at the
   * maximum name size.
   */
  locksPerRequestMax: 2_000,
  /**
   * The maximum number of tokens in the field `within` of one `lock.acquire`. That field lists the locks that the
   * requesting task already holds.
   */
  withinMax: 64,
  /** The minimum and maximum time to live of a session, in milliseconds. */
  ttlMinMs: 2_000,
  ttlMaxMs: 600_000,
  /**
   * The upper limit for a session's minimum life (the time during which it does not expire, even without heartbeats),
   * in milliseconds: 24 hours.
   */
  minLifeMaxMs: 86_400_000,
  /** The largest size of the user and of the application that a lease names. */
  leaseHolderSizeMax: 200,
  /**
   * The maximum lock-delay, in milliseconds: the time during which the locks of an expired session cannot be acquired.
   */
  lockDelayMaxMs: 60_000,
  /** The longest finite time that a request may wait in a queue, in milliseconds: 24 hours. */
  waitMaxMs: 86_400_000,
  /** The limit for the priority of a waiting request, which ranges from `-priorityMax` to `priorityMax`. */
  priorityMax: 1_000,
  /** The maximum duration of a timed drain of a member, in milliseconds: a year. */
  drainForMaxMs: 366 * 86_400_000,
  /** The maximum number of owners that one `owner.keep` request may list. */
  ownersMax: 10_000,
  /** The highest value that a session may choose as its limit on reserved record codes (keys of new ERP records). */
  codesMax: 100_000,
  /** The maximum number of permits of one semaphore. */
  permitsMax: 1_000_000_000,
  /** The maximum number of digits in the values of a sequence. */
  widthMax: 20,
  /** The maximum length of the prefix that is printed before each value of a sequence, in characters. */
  prefixLengthMax: 64,
  /** The maximum offset of a time zone from UTC, in minutes, east or west. */
  utcOffsetMinutesMax: 840,
  /** The maximum number of authorized ranges (ranges of numbers that an authority has approved) of one counter. */
  rangesMax: 100,
  /**
   * The maximum number of results in one `sequence.reconciled` request. There is one result for each company and
   * branch.
   */
  reconciliationsPerRequestMax: 3_000,
  /** The maximum number of values that one `sequence.next` request may issue. */
  sequenceCountMax: 10_000,
  /** The maximum number of earlier reservations that one `sequence.reserve` may confirm in its field `confirm`. */
  confirmationsMax: 256,
  /**
   * The maximum count of numbers of a gapless sequence that one request may reserve or settle (confirm or roll back).
   * The limit keeps the leader's work for one request short.
   */
  numbersPerRequestMax: 500,
  /**
   * The maximum number of row ranges that a client is asked to count in its database in one task of
   * `sequence.checkTable`.
   */
  tableSpansMax: 100,
  /**
   * The maximum number of counters for which one `sequence.checkTable` request may report the largest number that was
   * committed in the application's database.
   */
  committedMax: 250,
  /** The maximum time to live of the reservation of a number, in milliseconds: 24 hours. */
  reservationTtlMaxMs: 86_400_000,
  /** The largest number that may identify a product in a license key. */
  productMax: 999_999_999,
  /** The maximum number of license units in one checkout, and in one lease. */
  unitsMax: 1_000_000,
  /** The maximum value of a license metric (the number of items that an application reports for a product). */
  metricMax: 1_000_000_000_000,
  /**
   * The maximum time for which a license unit stays reserved for its consumer after the check-in, in milliseconds: 24
   * hours.
   */
  lingerMaxMs: 86_400_000,
  /** The maximum idle timeout of a license grant, in milliseconds: 7 days. */
  idleMaxMs: 604_800_000,
  /** The shortest duration of a seat (a license that belongs to a user's name for a time), in milliseconds. */
  seatMinMs: 1_000,
  /** The longest duration of a seat (a license that belongs to a user's name for a time), in milliseconds: 7 days. */
  seatMaxMs: 604_800_000,
  usageDaysMax: 90,
  /** The maximum number of days for which a license unit may be borrowed for offline use. */
  borrowDaysMax: 90,
  /**
   * The maximum time for which a consumer is refused a license unit after the unit was taken from it by force, in
   * milliseconds: 24 hours.
   */
  coolDownMaxMs: 86_400_000,
  /** The maximum number of license rules that are in force at one time. */
  rulesMax: 10_000,
  /** The maximum number of versions of the license rules that the cluster keeps. */
  ruleVersionsMax: 50,
  /** The maximum number of parts in one bundle (a request that takes licenses, locks and numbers atomically). */
  bundlePartsMax: 16,
  /** The maximum size of a license key file, in bytes. */
  keyFileSizeMax: 524_288,
  /**
   * The maximum size of a license key's canonical JSON in the Raft log, in bytes.
   */
  keyBodySizeMax: 262_144,
  /**
   * The maximum number of license units that the center (the cluster with the contract) lends to a site (a secondary
   * cluster) in one request. `siteTokenSizeMax` limits the size of each unit's token.
   */
  siteUnitsMax: 200,
  siteTokenSizeMax: 2_048,
  /**
   * The maximum number of hourly usage records in one `license.emergencyUse`, which reports the licenses that a program
   * granted while the cluster was unreachable.
   */
  emergencyHoursMax: 500,
  /**
   * The maximum count of used numbers, and separately of unused numbers, in one `sequence.emergencyUse`. That request
   * reports the numbers that programs issued while the cluster was unreachable.
   */
  emergencyNumbersMax: 1_000,
  /**
   * The maximum number of sites (secondary clusters) to which one cluster lends license units. `siteProductsMax` limits
   * the products of one site.
   */
  sitesMax: 200,
  siteProductsMax: 200,
  siteRangesMax: 200,
  /**
   * The maximum number of counters in one report of a site (a secondary cluster) to the center (the main cluster).
   * `siteSpansMax` limits the ranges of issued numbers for each counter, and `siteConflictsMax` limits the conflicts in
   * the center's response.
   */
  siteCountersMax: 200,
  siteSpansMax: 16,
  siteConflictsMax: 50,
  /** The maximum length of an installation id, in characters. */
  installationIdMax: 64,
  keySignatureMax: 128,
  /** The maximum size of the piece of a backup that one `backup.read` returns, in bytes. */
  backupPieceSizeMax: 524_288,
  /** The maximum number of rows in one page of a list request. */
  pageMax: 1_000,
  /**
   * The maximum number of locks, license grants and other held items that one `session.get` may ask the cluster to
   * verify.
   */
  heldAskedMax: 500,
  /** The maximum number of event kinds that one watch may subscribe to. */
  watchKindsMax: 32,
  /**
   * The maximum size of the name of a person who signs in to the web pages, in bytes. `passwordHashSizeMax` is the
   * limit for that person's password hash, also in bytes.
   */
  userNameSizeMax: 128,
  passwordHashSizeMax: 256,
  usersMax: 1_000,
  /**
   * The maximum size, in bytes, of each text that `policy.set` stores for users who were refused a license, such as a
   * support telephone number.
   */
  policyTextSizeMax: 256,
  /** The maximum number of members of a cluster, voters and learners together. */
  membersMax: 31,
  /** The largest member id. An id is never reused for another member. */
  memberIdMax: 65_535,
  /** The maximum nesting depth of a value without a schema, such as the details of a refusal. */
  depthMax: 16,
  /** The maximum number of items in one value without a schema, summed over all nesting levels. */
  itemsMax: 65_536,
  /** The maximum length of an invalid value that is quoted in a refusal, in characters. */
  quoteMax: 48,
} as const
