import { type Entry, format1Mark } from '@tranca/storage'

/**
 * Converts a Raft entry from a data directory of storage format 1, by replacing its first byte (the version of the
 * command batch) with a marker. The marker lets all members compute the same running checksum of the log after the
 * converted entries.
 */
export function convertEntry(entry: Entry): Entry {
  if (entry.type !== 'normal' || entry.data.length === 0) return entry
  const data = Buffer.from(entry.data)
  data[0] = format1Mark
  return { ...entry, data }
}
