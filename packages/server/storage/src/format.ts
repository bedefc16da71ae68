/**
 * The format versions of a data directory that this release can read. It writes only the latest format.
 *
 * Format 1 has no running checksum of the log, so its segment headers and log items are shorter. Its superblock file
 * has no `directoryId` and no `forks`. `upgrade-directory.ts` converts a directory of format 1.
 */
export type Format = 1 | 2

export const currentFormat = 2

/**
 * The placeholder for the running checksum in a log that was converted from format 1. Each member has compacted its log
 * at a different index, so the members cannot compute equal checksums for the converted entries.
 */
export const unknownSum = 0x466d7431

/**
 * The first data byte of a log entry that was converted from format 1. The running checksum of the log stays
 * `unknownSum` until a normal entry whose data begins with another byte.
 */
export const format1Mark = 0
