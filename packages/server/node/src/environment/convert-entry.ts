import { type Entry, format1Mark } from '@tranca/storage'

/**
 * Converts a Raft entry from a data directory of storage format 1, by replacing its first byte (the version of the
 * command batch) with a marker. The running checksum of the log keeps a fixed value over marked entries, so all members
 * compute the same checksum for the entries that follow.
 */
export function convertEntry(entry: Entry): Entry {
  if (entry.type !== 'normal' || entry.data.length === 0) return entry
  const data = Buffer.from(entry.data)
  data[0] = format1Mark
  return { ...entry, data }
}
