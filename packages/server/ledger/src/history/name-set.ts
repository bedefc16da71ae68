import { fitted } from '@tranca/messages'
import { hashOf } from '../hash-table.ts'
import { list, record, type TypeOf, text, whole } from '../row-shape.ts'

const COUNT_MAX = 5_000
const NAME_SIZE_MAX = 100
/**
 * The size limit for a list of names. It leaves space for a suffix such as `(+3)` within one field of a history line.
 */
const NAMES_SIZE_MAX = 490

/**
 * A set that counts distinct names by their hashes, and keeps only the first few names as text. A change creates a new
 * object, and never modifies one in place.
 */
export const nameSetShape = record({ hashes: list(whole), first: list(text) })
export type NameSet = TypeOf<typeof nameSetShape>

export const NO_NAMES: NameSet = { hashes: [], first: [] }

export function withNames(set: NameSet, names: readonly string[], keepsNames: boolean): NameSet {
  if (set.hashes.length >= COUNT_MAX || names.every((name) => set.hashes.includes(hashOf(name)))) return set
  const hashes = [...set.hashes]
  const first = [...set.first]
  for (const name of names.toSorted()) {
    if (hashes.length >= COUNT_MAX || hashes.includes(hashOf(name))) continue
    if (keepsNames && first.length === hashes.length) {
      first.push(fitted(name, NAME_SIZE_MAX))
      const joined = first.join(', ')
      if (fitted(joined, NAMES_SIZE_MAX) !== joined) first.pop()
    }
    hashes.push(hashOf(name))
  }
  return { hashes, first }
}

export function countText({ hashes }: NameSet): string {
  return `${hashes.length}${hashes.length >= COUNT_MAX ? '+' : ''}`
}

/** Formats the kept names of a set, followed by the number of further names, such as `ana, bia (+3)`. */
export function namesText({ hashes, first }: NameSet): string {
  const more = hashes.length - first.length
  return first.toSorted().join(', ') + (first.length > 0 && more > 0 ? ` (+${more})` : '')
}
