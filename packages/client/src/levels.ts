// The feature levels from which a cluster offers something that its clients rely on. The client library, the gateway and
// the command line compare the cluster's level with them. The levels of the members' own rules are in the ledger's levels.ts.

/** From this feature level on, the cluster keeps the list of certificates and tokens that `tranca cert` shows and revokes. */
export const CREDENTIAL_LIST_LEVEL = 5

/** Members below this feature level cannot take their clone from the license key. */
export const CLONE_IN_KEY_LEVEL = 4

/** From this feature level on, a session can have a minimum lifetime. */
export const MIN_LIFE_LEVEL = 6

/** The lowest feature level at which a plan that corrects the numbers (`reconcile --settle`) can be made. */
export const SETTLE_LEVEL = 6

/**
 * The lowest feature level at which the cluster collects evidence about lost numbers from the tables `tranca_numbers`
 * and from clients.
 */
export const EVIDENCE_LEVEL = 7

/** From this feature level on, a license check-out can be for one request to a service. */
export const REQUEST_LEVEL = 8
