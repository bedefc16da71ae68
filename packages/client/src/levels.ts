// This file defines the feature levels at which a cluster starts to support features that clients use. The client
// library, the gateway and the command line compare the cluster's level with these constants. The levels that the
// members themselves check are in the ledger's levels.ts.

/** From this feature level on, the cluster keeps the list of certificates and tokens that `tranca cert` shows and revokes. */
export const CREDENTIAL_LIST_LEVEL = 5

/**
 * The lowest feature level at which members accept a license key that contains clones. A clone is a copy of the secrets
 * of the hardlock (USB or TPM key), encrypted for one member's TPM.
 */
export const CLONE_IN_KEY_LEVEL = 4

/**
 * The lowest feature level at which a session can have a minimum lifetime, during which it does not expire even without
 * heartbeats.
 */
export const MIN_LIFE_LEVEL = 6

/**
 * The lowest feature level that supports `reconcile --settle`, the command that plans corrections to the cluster's
 * record of document numbers.
 */
export const SETTLE_LEVEL = 6

/**
 * The lowest feature level at which the cluster collects evidence about lost numbers from the tables `tranca_numbers`
 * and from clients.
 */
export const EVIDENCE_LEVEL = 7

/**
 * The lowest feature level that supports the option `isRequest`, which checks out a license unit for one request to a
 * service instead of for a person.
 */
export const REQUEST_LEVEL = 8
