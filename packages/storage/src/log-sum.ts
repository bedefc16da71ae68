import { crc32 } from 'node:zlib'
import { format1Mark, unknownSum } from './format.ts'
import type { Entry } from './types.ts'
import { entryTypes } from './types.ts'

/** Odd, so that a product modulo 2^32 can be reversed: two different sums stay different over equal entries. */
const spread = 0x9e3779b1

/**
 * The running checksum of a log: computed from `sum` before the entry and from the entry's term, type and data. Two
 * logs with equal index, term and sum have the same entries up to there. With equal index and term but different sums,
 * they are two histories of one cluster. Random bytes in the first entry of each term make every history unique.
 */
export function sumAfter(sum: number, entry: Pick<Entry, 'term' | 'type' | 'data'>): number {
  if (sum === unknownSum && keepsSumUnknown(entry)) return sum
  const head = entry.term * entryTypes.length + entryTypes.indexOf(entry.type)
  const before = Math.imul(sum ^ Math.imul(head >>> 0, spread), spread) >>> 0
  return entry.data.length === 0 ? before : crc32(entry.data, before)
}

/** A term begins with a normal entry that has data, so the first leader of a later version ends the converted part. */
function keepsSumUnknown({ type, data }: Pick<Entry, 'type' | 'data'>): boolean {
  return type !== 'normal' || data.length === 0 || data[0] === format1Mark
}
