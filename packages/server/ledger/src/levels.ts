/**
 * This file lists the feature levels at which a rule of the ledger changes. Below such a level, members of the previous
 * version may be in the cluster. They cannot read the new fields, so the ledger ignores those fields and keeps the old
 * rule.
 */

/**
 * From this feature level on, license counting is strict: a request must give every field by which its product counts
 * consumers, business groups come from the license key and not from the client, and on-demand products are counted in
 * blocks.
 */
export const COUNTING_LEVEL = 3

/**
 * From this feature level on, blanks at the start and end of a counter's company and branch are ignored, and a
 * requested period must have the form that the sequence uses (such as a year or a month).
 */
export const SCOPE_LEVEL = 3

/**
 * From this feature level on, a bundle (several operations executed as one) whose parts would define one sequence in
 * two different ways is refused and takes nothing. Below it, the parts before the refused one stay executed.
 */
export const BUNDLE_LEVEL = 3

/**
 * From this feature level on, the record of a refused license check-out has all fields needed to repeat the request,
 * and a grant stores the time of its last renewal. Also, a request for a module is refused as `notLicensed` if no
 * license key is installed.
 */
export const SHORTAGE_LEVEL = 4

/**
 * From this feature level on, a reservation stores the prefix of its number, and a number that keeps failing and so
 * blocks its counter is set aside (not issued again until its use is clarified).
 */
export const SET_ASIDE_LEVEL = 4

/**
 * From this feature level on, a counter that was created with blanks around its company or branch also serves requests
 * that spell them without the blanks.
 */
export const PADDED_LEVEL = 4

/**
 * From this feature level on, `*` in a name in a license rule matches any text, and a host given as an IPv4-mapped IPv6
 * address counts as that IPv4 address.
 */
export const PATTERN_LEVEL = 4

/**
 * From this feature level on, license usage is also recorded by feature, and a request that names a product instead of
 * a feature can get its business group from the license key.
 */
export const FEATURE_LEVEL = 4

/**
 * From this feature level on, a counter stores its first number, and the time at which its list of free numbers last
 * changed. Also, the record of a confirmed or rolled-back reservation stores the id from which reservations are newer
 * than that outcome.
 */
export const RECONCILE_LEVEL = 5

/**
 * From this feature level on, the refusal of an invalid field has a code for the expected value, in addition to the
 * English text.
 */
export const EXPECTATION_LEVEL = 5

/**
 * From this feature level on, a lock can belong to one task (a concurrent flow of work) of its owner. The deadlock
 * search then assumes that the lock can be released while the owner's other tasks wait.
 */
export const TASK_LEVEL = 6

/**
 * From this feature level on, the deadlock search uses a stricter rule for a lock request that has no time limit and
 * has waited for long. It assumes that the owner cannot release its older locks until the request ends, even if other
 * tasks may have taken them. See `wait/overdue.ts`.
 */
export const OVERDUE_LEVEL = 7

/**
 * From this feature level on, a client can declare that it tracks the task that holds a lock. The deadlock search then
 * never assumes that a long wait of another task keeps that lock held.
 */
export const SCOPED_LEVEL = 8

/**
 * From this feature level on, when an owner takes the same lock several times, each grant keeps its own fencing token
 * and mode (shared or exclusive). Taking the lock again, or downgrading one grant, does not affect the other grants.
 */
export const OVERLAP_LEVEL = 8

/**
 * From this feature level on, a signed numbering report distinguishes real gaps from numbers that were used and from
 * gaps declared to the tax authority. Also, a sequence stores an explicit setting that its gaps need no declaration.
 */
export const DECLARED_LEVEL = 8

/**
 * From this feature level on, a lock request may overtake the queue if requests in that queue wait for a lock that its
 * own task holds. See `lock/passing.ts` and `wait/passers.ts`.
 */
export const PASSING_LEVEL = 8

/**
 * From this feature level on, a lock request names the locks that its task (a concurrent flow of work in the client)
 * already holds, in the field `inside`. The deadlock search learns from this list which task holds a re-entrant lock. A
 * request may also overtake queued requests that wait for its own task (see `wait/hidden-waits.ts`). The field `unsure`
 * says that the list may be incomplete.
 */
export const INSIDE_LEVEL = 9

/** From this feature level on, a request may name the same lock several times, and may name more than 64 locks. */
export const LOCK_LINES_LEVEL = 8

/** From this feature level on, a request cannot shorten the lease of an owner that holds or waits for something. */
export const LONGEST_LEASE_LEVEL = 8

/**
 * From this feature level on, a license check-out that asks for more units than the product has in total is refused
 * instead of waiting. A site (a cluster that leases units from a central cluster) is an exception, because it can lease
 * more.
 */
export const BEYOND_TOTAL_LEVEL = 8

/**
 * From this feature level on, the ledger keeps each day's license use, contracted units and unmet demand for 13 months.
 */
export const DAILY_USE_LEVEL = 8

/**
 * From this feature level on, a command that a background job blocks may wait for the job instead of being refused, and
 * the jobs of different namespaces take turns.
 */
export const JOB_WAIT_LEVEL = 8

/**
 * From this feature level on, the event of a revoked license has the id of the grant. The token alone is not enough,
 * because all licenses that are taken in one `bundle` operation share one token.
 */
export const REVOKED_GRANT_LEVEL = 8

/**
 * From this feature level on, a license that a user borrows for offline use shares one unit with that user's sign-in,
 * and belongs to a business group. Also, the rule `borrowMax` counts units instead of loans.
 */
export const SHARED_LOAN_LEVEL = 6

/**
 * From this feature level on, a license grant does not reach its idle timeout while its owner uses locks or numbers, or
 * takes and returns units of a leased block. Also, the administrator's `idle` rule applies to licenses for processor
 * cores only if the rule names that product.
 */
export const ACTIVITY_LEVEL = 6

/**
 * From this feature level on, an installed license key takes effect only on its first valid day, and its extra units
 * begin and end on their own dates.
 */
export const SCHEDULE_LEVEL = 6

/**
 * From this feature level on, a license refusal in a homologation (test) installation names that installation type, so
 * that metrics can count such refusals separately.
 */
export const HOMOLOGATION_LEVEL = 6

/** From this feature level on, a session can have a minimum life, during which it does not expire. */
export const MIN_LIFE_LEVEL = 6

/**
 * From this feature level on, a stored refusal describes the expected value only by a code and its parameters, without
 * English text.
 */
export const CODES_ONLY_LEVEL = 6

/**
 * From this feature level on, the cluster keeps a list of its clients' certificates and tokens, and each session stores
 * which one it uses.
 */
export const REVOCATION_LEVEL = 5

/**
 * From this feature level on, the list of client credentials stores which certificate authority signed each
 * certificate.
 */
export const ISSUER_LEVEL = 6

/**
 * From this feature level on, the ledger stores when the last recovery file was written, even after that line has been
 * dropped from the audit history.
 */
export const RECOVERY_FILE_LEVEL = 6

/**
 * From this feature level on, the ledger records the periods in which the cluster did not serve. With them it
 * distinguishes a copy of the cluster that ran in parallel from a real loss of log entries.
 */
export const INTERRUPTION_LEVEL = 7

/**
 * From this feature level on, the cluster's history is an audit trail: it records every change by an administrator, and
 * keeps its lines until they have been exported.
 */
export const TRAIL_LEVEL = 5

/**
 * From this feature level on, a refusal that lists only some holders also gives their total count, and license usage
 * records the units and the installation type of each refused check-out.
 */
export const WHOLE_REFUSAL_LEVEL = 5

/**
 * From this feature level on, the ledger stores which numbers each ERP database has confirmed, and clients compare them
 * with the table of numbers in that database.
 */
export const TABLE_CHECK_LEVEL = 6

/**
 * From this feature level on, the cluster distinguishes an ERP database from its copies when clients check the table of
 * issued numbers in it. Marker rows show how recent each table is. Missing rows prove a data loss only in the real
 * database, which receives the documents.
 */
export const PROOF_LEVEL = 7

/**
 * From this feature level on, a number that fails repeatedly is skipped, and later set aside (not issued again until
 * its use is clarified). Also, when a counter jumps to a number, it stops offering the free numbers below it.
 */
export const TRIAL_LEVEL = 6

/**
 * From this feature level on, repeated rollbacks alone never take a number out of use or turn it into a gap. The number
 * stays free, and is offered again.
 */
export const PASS_OVER_LEVEL = 7

/**
 * From this feature level on, after a restore the ledger collects evidence from ERP databases and client programs about
 * the numbers issued in the lost period.
 */
export const EVIDENCE_LEVEL = 7

/**
 * From this feature level on, a client's report that it committed a number which the cluster has lost can only be
 * dismissed by a request that names that number.
 */
export const DISMISSAL_LEVEL = 7

/**
 * From this feature level on, the counter of a new period ignores a seed (the last used number, as a program reports
 * it) that belongs to an earlier period. Also, the ledger reports a counter that starts suspiciously high, and a
 * program that sends a different definition (`spec`) for an existing sequence.
 */
export const SEED_LEVEL = 7

/**
 * From this feature level on, a gap has the date on which its numbers were skipped, not the date on which the gap was
 * recorded.
 */
export const GAP_DATE_LEVEL = 7

/** From this feature level on, one `sequence.reserve` request can reserve numbers for several owners. */
export const SHARED_DRAW_LEVEL = 7

/**
 * From this feature level on, limits such as those on sessions and names apply to each namespace separately. Also, the
 * available memory limits the growth of the data, and long work is done in steps over several log entries.
 */
export const CAPACITY_LEVEL = 7

/**
 * From this feature level on, a license borrowed at a site (a cluster that leases units from a central cluster) ends
 * with the site's lease. Both clusters also report missed renewals, and compare the numbers that they have issued.
 */
export const SITE_CHECK_LEVEL = 7

/**
 * From this feature level on, the placeholder `{yy}` in a newly set prefix of a sequence is replaced by the two-digit
 * year.
 */
export const SHORT_YEAR_LEVEL = 7

/**
 * From this feature level on, named-user units, borrowed units, refused check-outs, license metrics and sites store
 * their namespaces. A credential that is limited to some namespaces can change only the items of these namespaces.
 */
export const TENANT_LEVEL = 8

/**
 * From this feature level on, a license check-out can be for one request to a service instead of a person. Such a
 * check-out is counted separately, and never takes a named-user unit.
 */
export const REQUEST_LEVEL = 8

/**
 * From this feature level on, the placeholders `{year}`, `{month}` and `{day}` in a newly set prefix of a sequence are
 * replaced by the period of the number.
 */
export const PERIOD_PREFIX_LEVEL = 6

/**
 * From this feature level on, the answer to `sequence.bind` lists the counters that were closed or removed. A report of
 * numbers that a client issued for such a counter in emergency mode is stored instead of refused.
 */
export const EMERGENCY_CLOSURE_LEVEL = 8

/**
 * From this feature level on, numbers that clients issued in emergency mode (without the cluster) are not merged into a
 * range that would enclose another gap record. For example, 10 follows 09, but `0A` sorts between them. So `09..10` is
 * not stored as one range if `0A` has its own record.
 */
export const LEFT_OUT_LEVEL = 8

/**
 * From this feature level on, the ledger concludes that an ERP database exists twice (the real one and a copy) only
 * while clients report from both. Below this level, a report from a different server address is enough: see
 * `frozen/table-rule.ts`.
 */
export const LONE_TABLE_LEVEL = 8

/**
 * From this feature level on, ERP databases, test copies and leased license units are processed in a fixed order. So a
 * member that was restored from its rows gets the same results as the other members.
 */
export const ORDER_LEVEL = 8

/**
 * From this feature level on, the leader decides which kinds of growth are refused for lack of memory. Below it, the
 * ledger decides: see `frozen/memory-rule.ts`.
 */
export const HEAP_LEVEL = 8

/**
 * From this feature level on, a range of numbers that was given to a site (another cluster of the customer) does not
 * block the removal of its counter once that site has been removed.
 */
export const REMOVED_SITE_LEVEL = 8

/**
 * From this feature level on, the client that rolls back a number reports whether a stored document already has that
 * number. Below it, the ledger guesses this by counting rollbacks: see `frozen/failure-rule.ts`.
 */
export const STORED_NUMBER_LEVEL = 8

/**
 * From this feature level on, the cluster's audit history records incidents and the affected users, and has a separate
 * size limit for each class of lines. Also, the line for a forced release names the owner.
 */
export const INCIDENT_LEVEL = 8

/**
 * From this feature level on, the ledger stores the former locations (server and catalog) of each ERP database. See
 * `database/moves.ts`.
 */
export const MOVES_LEVEL = 9

/**
 * From this feature level on, the ledger keeps the last wall clock time when a log entry carries none. Below it, the
 * time is reset to 0, because members of an older version do that, and all members must write the same rows.
 */
export const KEEPS_WALL_LEVEL = 3

/**
 * The feature level from which the ledger requires signed proofs of hardlocks (USB or TPM keys). Older members do not
 * apply these rules, so the rules start only when all members support them.
 */
export const SIGNED_PROOFS_LEVEL = 3

/**
 * The feature level from which the history (audit trail) is stored. Older members do not write these rows, so no line
 * is written until all members can. See the command `history.written`.
 */
export const HISTORY_LEVEL = 3

/**
 * From this feature level on, a license key that lists the namespace `*` gives the whole cluster one installation type,
 * such as homologation (test).
 */
export const SOLE_INSTALLATION_LEVEL = 4

/** From this feature level on, the history of license keys records how each key changed the numbers of units. */
export const QUANTITIES_LEVEL = 4

/**
 * From this feature level on, the command `member.set` ignores a member that was removed. Below it, the command adds
 * that member again, because members of the previous version do that, and all ledgers must be equal.
 */
export const KNOWS_REMOVED_LEVEL = 3

/**
 * From this feature level on, a machine that replaces a member's machine gets a higher generation number, by which the
 * old machine is refused.
 */
export const GENERATION_LEVEL = 5

/**
 * The feature level from which changes of a sequence's settings are written to the history. Members of older versions
 * do not write these entries.
 */
export const SEQUENCE_CHANGES_LEVEL = 4

/**
 * The feature level from which the forward jump of a counter is limited in size and can be undone. Members of older
 * versions support neither.
 */
export const JUMP_LEVEL = 3

/** The lowest feature level at which the Raft log can store whether the vendor's terms of use require usage reports. */
export const USAGE_TERMS_LEVEL = 4

/**
 * The lowest feature level at which the ledger stores how many license units of the customer's contract have not been
 * assigned to any installation.
 */
export const UNDISTRIBUTED_LEVEL = 9

/** The lowest feature level at which the ledger can store the URL and public keys of the vendor's service. */
export const SERVICE_LEVEL = 4

/** The lowest feature level at which all HTTP gateways accept a member's certificate as a login. */
export const GATEWAY_LOGIN_LEVEL = 5

/**
 * The lowest feature level at which the URL of a syslog server may have `?framing=`. A leader of an earlier release
 * would not understand such a URL.
 */
export const FRAMING_LEVEL = 6

/**
 * The feature level from which forbidden requests are recorded in the history (audit trail). Below this level, some
 * members would not count `request.refused` lines against the limited space for refusals.
 */
export const FORBIDDEN_LEVEL = 6

/** The feature level from which the ledger stores successions (changes of the vendor's signing key). */
export const SUCCESSION_LEVEL = 5

/**
 * From this feature level on, the limit on sessions applies separately to the sessions of programs and to those that
 * only hold a lock for a fixed time (lock leases). Many leases then cannot keep a program from opening a session. See
 * `session/counts.ts`.
 */
export const LEASES_APART_LEVEL = 9

/**
 * From this feature level on, the default limit on reserved record codes applies to each owner separately, and not to
 * the whole session.
 */
export const CODES_BY_OWNER_LEVEL = 9

/**
 * From this feature level on, the history records the users who were refused a license for any cause. Below it, only
 * those who found no free unit are recorded.
 */
export const REFUSED_USERS_LEVEL = 9
