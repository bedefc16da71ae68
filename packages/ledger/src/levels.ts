/**
 * Feature levels from which the ledger decides in another way. Below a level, members of the version before take part:
 * they do not see the new fields, so the ledger ignores those fields and keeps the old rule.
 */

/** Whole consumer keys, business groups from the key, blocks of on-demand products. */
export const COUNTING_LEVEL = 3

/** Blanks at the ends of company and branch do not count, and a period is one of the sequence. */
export const SCOPE_LEVEL = 3

/** A bundle whose parts would define one sequence in two ways takes nothing. Before, it kept the parts ahead of the refused one. */
export const BUNDLE_LEVEL = 3

/**
 * A denial keeps all that is needed to repeat its request, and a grant keeps the time of its last renewal. Without a key, a
 * request for a module is `notLicensed`.
 */
export const SHORTAGE_LEVEL = 4

/** A reservation remembers its prefix, and a number that stalls its counter is set aside. */
export const SET_ASIDE_LEVEL = 4

/** A counter that was made with blanks at the ends of company or branch also counts for the spelling without them. */
export const PADDED_LEVEL = 4

/** In a rule, `*` in a name stands for any text, and a host that is IPv4 written as IPv6 counts as that IPv4 address. */
export const PATTERN_LEVEL = 4

/** Usage is also kept by feature, and a request for a product can have a business group from the key. */
export const FEATURE_LEVEL = 4

/** A counter remembers where it began and when its free numbers changed, and a settlement which reservations came after it. */
export const RECONCILE_LEVEL = 5

/** A refusal has the code of what was expected beside the words. */
export const EXPECTATION_LEVEL = 5

/** A lock can belong to one task of its owner: the waits of other tasks close no deadlock through it. */
export const TASK_LEVEL = 6

/** A long wait without a limit may keep the locks of other tasks of its owner: see `wait/overdue.ts`. */
export const OVERDUE_LEVEL = 7

/** A long wait does not keep a lock whose task the client follows. */
export const SCOPED_LEVEL = 8

/** Each grant of a lock keeps its token and its mode, whatever else its owner takes or downgrades. */
export const OVERLAP_LEVEL = 8

/** A report tells gaps from used numbers and from declared ones, and a sequence remembers that it needs no declarations. */
export const DECLARED_LEVEL = 8

/** A request passes a queue that waits for its own task: see `lock/passing.ts` and `wait/passers.ts`. */
export const PASSING_LEVEL = 8

/** A request may name a lock several times, and more than 64 locks. */
export const LOCK_LINES_LEVEL = 8

/** A request does not shorten the lease of an owner that holds something. */
export const LONGEST_LEASE_LEVEL = 8

/** A check-out does not wait for more units than a product has. */
export const BEYOND_TOTAL_LEVEL = 8

/** Each day's use, contract and unmet demand are kept for 13 months. */
export const DAILY_USE_LEVEL = 8

/** A request waits for the job that is in its way, and the jobs of different namespaces take turns. */
export const JOB_WAIT_LEVEL = 8

/** The event of a revoked license names its grant, because the licenses of a bundle have one token. */
export const REVOKED_GRANT_LEVEL = 8

/** A loan shares a unit with a sign-in of its user and has a business group, and `borrowMax` counts units. */
export const SHARED_LOAN_LEVEL = 6

/** An owner's work and the use of a lease keep a grant from being idle, and an `idle` rule for all products spares cores. */
export const ACTIVITY_LEVEL = 6

/** A license key waits for its first day, and its extra units begin and end on their days. */
export const SCHEDULE_LEVEL = 6

/** A refusal in homologation names that type of installation, so that metrics can count it apart. */
export const HOMOLOGATION_LEVEL = 6

/** A session can have a minimum life. */
export const MIN_LIFE_LEVEL = 6

/** A stored refusal has only the code and the values of what was expected, and no words. */
export const CODES_ONLY_LEVEL = 6

/** The cluster keeps a list of its clients' certificates and tokens, and a session remembers which one it uses. */
export const REVOCATION_LEVEL = 5

/** The list of clients remembers which authority signed a certificate. */
export const ISSUER_LEVEL = 6

/** The history remembers the last recovery file, also after its line is gone. */
export const RECOVERY_FILE_LEVEL = 6

/** The ledger records when the cluster did not serve, to tell a copy of it from a history that it has lost. */
export const INTERRUPTION_LEVEL = 7

/** The history is an audit trail: it has every change of an administrator, and keeps its lines until they are sent. */
export const TRAIL_LEVEL = 5

/** A refusal says how many hold what it names, and usage keeps the units and the installation type of a refusal. */
export const WHOLE_REFUSAL_LEVEL = 5

/** The ledger remembers what each database has confirmed, and clients compare that with its table. */
export const TABLE_CHECK_LEVEL = 6

/** Each database has its own marks, and only the table that gets the documents can show a loss. */
export const PROOF_LEVEL = 7

/** A number that fails again and again is passed over and then set aside, and a jump also takes smaller free numbers. */
export const TRIAL_LEVEL = 6

/** No count of rollbacks sets a number aside or makes it a gap. It stays free, and is offered again. */
export const PASS_OVER_LEVEL = 7

/** After a restore, the ledger collects what tables and programs know of the lost time. */
export const EVIDENCE_LEVEL = 7

/** Only a request that names a committed number dismisses it. */
export const DISMISSAL_LEVEL = 7

/** A seed of an earlier period begins no counter. A late start and a program's differing `spec` are reported. */
export const SEED_LEVEL = 7

/** A gap has the date on which its numbers were left out, and not that of its record. */
export const GAP_DATE_LEVEL = 7

/** One `sequence.reserve` can draw for several owners. */
export const SHARED_DRAW_LEVEL = 7

/** Limits count for each namespace, memory bounds all growth, and long work is done in steps. */
export const CAPACITY_LEVEL = 7

/** A loan at a site ends with the lease. Center and site report missed renewals, and compare their numbers. */
export const SITE_CHECK_LEVEL = 7

/** `{yy}` in a new prefix stands for the year. */
export const SHORT_YEAR_LEVEL = 7

/** Named units, loans, denials, metrics and sites know their namespaces, and a limited credential changes only its own. */
export const TENANT_LEVEL = 8

/** A check-out can be for a request to a service: it counts by itself, and never takes a named unit. */
export const REQUEST_LEVEL = 8

/** `{year}`, `{month}` and `{day}` in a new prefix stand for the period of the number. */
export const PERIOD_PREFIX_LEVEL = 6

/** A binding names the counters that have ended, and an emergency's report about such a counter is kept. */
export const EMERGENCY_CLOSURE_LEVEL = 8

/** An emergency's record does not reach across one of a value that counting leaves out, as `09..10` would across `0A`. */
export const LEFT_OUT_LEVEL = 8

/** There are two tables only while both answer. Before, another address was enough: see `frozen/table-rule.ts`. */
export const LONE_TABLE_LEVEL = 8

/** Tables that an entry walks are sorted, so a member that was restored from its rows decides as the others do. */
export const ORDER_LEVEL = 8

/** The leader decides which growth is refused. Before, the ledger did: see `frozen/memory-rule.ts`. */
export const HEAP_LEVEL = 8

/** The range of a site that was removed does not keep its counter from being removed. */
export const REMOVED_SITE_LEVEL = 8

/** A holder says whether a stored document has its number. Before, rollbacks were counted: see `frozen/failure-rule.ts`. */
export const STORED_NUMBER_LEVEL = 8

/** The history records incidents and whom they hit, and keeps each class of lines apart. A forced release names the owner. */
export const INCIDENT_LEVEL = 8

/** The ledger remembers the places that a database has left: see `database/moves.ts`. */
export const MOVES_LEVEL = 9
