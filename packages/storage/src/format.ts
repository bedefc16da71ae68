/**
 * The formats of a directory that this version reads. It writes the last one.
 *
 * Format 1 has no running checksum of the log, so its segment headers and items are shorter. Its superblock has neither
 * an id of the directory nor its forks. `upgrade-directory.ts` converts it.
 */
export type Format = 1 | 2

export const currentFormat = 2

/**
 * Stands for the running checksum in a log that was converted from format 1. Each member has cut its log at another
 * index, so no member can compute a sum that the others would compute too.
 */
export const unknownSum = 0x466d7431

/** First byte of a converted entry. The running checksum stays unknown until the first entry without it. */
export const format1Mark = 0
