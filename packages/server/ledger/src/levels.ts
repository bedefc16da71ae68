// The feature levels at which a rule of the ledger changes. Until the cluster has reached such a level, members of the
// previous release may apply the same log, so the ledger must give their answers, events and rows.

/**
 * From this feature level on, the duty `hardlock.escrow` is refused, and the row `y/hardlocks` has neither `escrows`
 * nor `spent`.
 */
export const NO_HASH_ESCROW_LEVEL = 10

/**
 * From this feature level on, a lock request can be a holder of its own (`call`, `ownerless`), and the deadlock search
 * follows hints.
 */
export const CALL_LOCKS_LEVEL = 10

/**
 * From this feature level on, a stored refusal notes that its user has got the license since, a refused assignment of a
 * named user is not stored, and a refusal promises no free unit of a product that is over its limit.
 */
export const TRUE_REFUSALS_LEVEL = 10

/**
 * From this feature level on, draws that look like a slip are refused (`sequence/slips.ts`), a prefix can name the company
 * and branch, a seed of zero means the start, and the fields `omitted`, `doubts` and `lacksOffset` count. A site begins
 * no counter that another place may have (`license/site-own.ts`). The confirmation of a number resets its counter's
 * count of violated unique keys (`sequence/failing.ts`).
 */
export const NUMBER_GUARDS_LEVEL = 10

/**
 * From this feature level on, a database is refused for the counter of another database that is in use. A database's row
 * then has `sessions`, and an administrator can accept a database before it shares a counter.
 */
export const SECOND_DATABASE_LEVEL = 10

/**
 * From this feature level on, Tranca's own reasons for gaps are stored as codes, a gap that may contain a document cannot
 * be exported, the gaps of a restore get the date of its backup, and `replace` also declares the numbers of a jump.
 */
export const GAP_RULES_LEVEL = 10

/**
 * From this feature level on, a seat (a timed license grant) ends while the cluster is off and is not extended under a key
 * that no longer covers it. Refusals name its end.
 */
export const SEAT_ENDS_LEVEL = 10

/** From this feature level on, a key that has only development units also serves the sessions that ask for production. */
export const DEVELOPMENT_KEY_LEVEL = 10

/**
 * From this feature level on, the fields `seen` and `keepsAdmin` count, `notHeld` names the holders of other sessions, a
 * new user of the web pages must differ from all others in more than case, and a held counter cannot be set below a
 * number of a database.
 */
export const ADMIN_GUARDS_LEVEL = 10
