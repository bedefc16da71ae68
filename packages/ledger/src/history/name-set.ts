import { fitted } from '@tranca/messages'
import { hashOf } from '../hash-table.ts'
import { list, record, type TypeOf, text, whole } from '../row-shape.ts'

const COUNT_MAX = 5_000
const NAME_SIZE_MAX = 100
/** With the count of the others, the names fit into a field of a line. */
const NAMES_SIZE_MAX = 490

/** Counts different names by their hashes, and keeps the first names. It is replaced, and never changed. */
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

/** `ana, bia (+3)` */
export function namesText({ hashes, first }: NameSet): string {
  const more = hashes.length - first.length
  return first.toSorted().join(', ') + (first.length > 0 && more > 0 ? ` (+${more})` : '')
}
