/** Limits of a key file. A vendor that needs more needs another format. */

/** Bytes of a key file: small enough for one frame, and enough for the largest catalog. */
export const KEY_FILE_SIZE_MAX = 512 * 1024
/** Bytes of the key in canonical form, as members replicate it. */
export const KEY_BODY_SIZE_MAX = 256 * 1024
/** Bytes that the file may have besides the key: its signature, and the answer of the vendor's service around it. */
export const KEY_FILE_FRAME_SIZE = 8 * 1024
/** Levels of nesting that the canonical form accepts. */
export const DEPTH_MAX = 16

export const TEXT_BYTES_MAX = 200
/** In a key with more than `LONG_NAMES_PRODUCTS_MAX` products, so that one answer still lists all of them. */
export const PRODUCT_NAME_BYTES_MAX = 80
export const LONG_NAMES_PRODUCTS_MAX = 500
export const ID_LENGTH_MAX = 64
/**
 * One answer lists all products, each for three installation types, and must fit into a frame of 1 MiB. With the longest
 * names it has 800 kB.
 */
export const PRODUCTS_MAX = 2_000
export const FEATURES_MAX = 1_000
export const MODULES_MAX = 1_000
export const MODULE_ID_MAX = 999_999_999
export const NAMESPACES_MAX = 1_000
/** Days for which the unit of an unassigned user stays away from others. */
export const REASSIGN_DAYS_MAX = 366
/** Products of one escalation list. */
export const ESCALATION_LENGTH_MAX = 64
export const CLONES_MAX = 64
/** Of one device. */
export const VERIFIERS_MAX = 256
export const FAMILY_VERIFIERS_MAX = 16
/** Characters of the clone for one TPM, which has about 600. */
export const TPM_CLONE_SIZE_MAX = 2_048
export const CAPACITIES_MAX = 64

export const PRODUCT_ID_MAX = 999_999_999
export const SERIAL_MAX = 2 ** 31 - 1
/** Units, or items of a metric. */
export const QUANTITY_MAX = 1_000_000_000
export const REUSE_WINDOW_MS_MAX = 600_000
export const TOLERANCE_DAYS_MAX = 90
/** Rows of usage in one validation: at least one day with all products. */
export const USAGE_ROWS_MAX = 2_000
/** With hours, a row is longer: a request has whole days until it has this many. A day with more rows goes without hours. */
export const USAGE_HOURLY_ROWS = 400
/** Days in one validation. */
export const USAGE_DAYS_SENT_MAX = 31
/** Causes of refusals in one row. */
export const USAGE_CAUSES_MAX = 32
/** Features in one row. */
export const USAGE_FEATURES_MAX = 32
export const UTC_OFFSET_MINUTES_MIN = -720
export const UTC_OFFSET_MINUTES_MAX = 840

// The ledger decides by these two: another value needs a new feature level, so that all members change together.

/** The last days of a key: it still works and warns that it will end. */
export const CONTINGENCY_DAYS = 15
/** Emergency keys of one installation within three rolling months. */
export const EMERGENCY_KEYS_MAX = 5
/** With those that the vendor has allowed besides: the number of such a key is above EMERGENCY_KEYS_MAX. */
export const EMERGENCY_NUMBER_MAX = 10
