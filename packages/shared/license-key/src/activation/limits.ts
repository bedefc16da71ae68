/** Bytes of a request. An answer may contain a key, and is as long as a key file. */
export const ACTIVATION_SIZE_MAX = 256 * 1024
/** Members that a request names. */
export const MEMBERS_MAX = 16
/** Keys of the vendor that a request names. */
export const TRUSTED_KEYS_MAX = 8
export const COUNTER_MAX = 2 ** 31 - 1
/** Restored clusters that the service remembers for one installation. One more must be settled by people. */
export const BRANCHES_MAX = 4
/** Products at sites in one refresh: one row for each product of a site. */
export const LENT_ROWS_MAX = 200
