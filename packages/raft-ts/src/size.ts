import type { Entry } from './types.ts'

/**
 * Returns the size of an entry in bytes, for flow control. The size is that of the protobuf encoding (field numbers:
 * type = 1, term = 2, index = 3, data = 4), whatever format the caller uses on the network. So the size limits mean the
 * same as in other Raft implementations that count in this way.
 */
export function entrySize(entry: Entry): number {
  const bytes = entry.data.length
  const header = 4 + varintSize(entry.term) + varintSize(entry.index)
  return bytes === 0 ? header : header + 1 + varintSize(bytes) + bytes
}

export function entriesSize(entries: readonly Entry[]): number {
  let size = 0
  for (let i = 0; i < entries.length; i++) size += entrySize(entries[i]!)
  return size
}

/** Returns the total bytes of application data in `entries`, without the entry headers. */
export function payloadSize(entries: readonly Entry[]): number {
  let size = 0
  for (let i = 0; i < entries.length; i++) size += entries[i]!.data.length
  return size
}

/**
 * Returns how many entries from the start of `entries` fit into `sizeMax` bytes. The first entry is always counted, so
 * that an entry larger than the limit can still be sent.
 */
function countWithin(entries: readonly Entry[], sizeMax: number): number {
  if (entries.length === 0 || sizeMax === Number.POSITIVE_INFINITY) return entries.length
  let size = entrySize(entries[0]!)
  let count = 1
  while (count < entries.length) {
    size += entrySize(entries[count]!)
    if (size > sizeMax) break
    count++
  }
  return count
}

/**
 * Returns the longest prefix of `entries` that fits into `sizeMax` bytes, but always at least the first entry. Returns
 * the same array if all entries fit.
 */
export function limitSize(entries: readonly Entry[], sizeMax: number): readonly Entry[] {
  const count = countWithin(entries, sizeMax)
  return count === entries.length ? entries : entries.slice(0, count)
}

/**
 * Returns the number of bytes that `value` takes as a protobuf varint. The code divides instead of shifting, because
 * ids and indexes may exceed 32 bits.
 */
function varintSize(value: number): number {
  let size = 1
  let rest = value
  while (rest >= 0x80) {
    rest = Math.floor(rest / 0x80)
    size++
  }
  return size
}
