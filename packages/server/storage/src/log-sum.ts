import { crc32 } from 'node:zlib'
import { format1Mark, unknownSum } from './format.ts'
import type { Entry } from './types.ts'
import { entryTypes } from './types.ts'

/**
 * The multiplier in the running checksum of the log. It is odd, so that multiplication modulo 2^32 is reversible: two
 * different checksums stay different when the same entries are appended.
 */
const sumMultiplier = 0x9e3779b1

/**
 * Returns the running checksum of a log after `entry`, computed from the previous checksum `sum` and the entry's term,
 * type and data. Two logs with equal index, term and checksum have the same entries up to that index. Two logs with
 * equal index and term but different checksums are diverged histories of one cluster. The first entry of each term
 * contains random bytes, which make every history unique.
 */
export function sumAfter(sum: number, entry: Pick<Entry, 'term' | 'type' | 'data'>): number {
  if (sum === unknownSum && keepsSumUnknown(entry)) return sum
  const head = entry.term * entryTypes.length + entryTypes.indexOf(entry.type)
  const before = Math.imul(sum ^ Math.imul(head >>> 0, sumMultiplier), sumMultiplier) >>> 0
  return entry.data.length === 0 ? before : crc32(entry.data, before)
}

/**
 * Returns true if the log's running checksum keeps the placeholder value `unknownSum` after this entry. This holds for
 * a configuration change, an empty entry, and an entry converted from directory format 1. Each term begins with a
 * normal entry that has data, so real checksums begin with the first leader that runs a newer release.
 */
function keepsSumUnknown({ type, data }: Pick<Entry, 'type' | 'data'>): boolean {
  return type !== 'normal' || data.length === 0 || data[0] === format1Mark
}
