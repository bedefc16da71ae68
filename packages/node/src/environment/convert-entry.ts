import { type Entry, format1Mark } from '@tranca/storage'

/**
 * Marks an entry of a directory of format 1, so that all members have the same running checksum after it. The mark takes
 * the place of the version of the batch.
 */
export function convertEntry(entry: Entry): Entry {
  if (entry.type !== 'normal' || entry.data.length === 0) return entry
  const data = Buffer.from(entry.data)
  data[0] = format1Mark
  return { ...entry, data }
}
