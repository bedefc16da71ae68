import { getHeapStatistics } from 'node:v8'

const DOCUMENTS_MAX = 20_000_000
/**
 * The estimated heap bytes for one document in a comparison: a number of 20 digits, its slot in a growing array, and
 * the copies of that array for sorting.
 */
export const DOCUMENT_SIZE = 80
/**
 * A voided, rejected or otherwise unauthorized number takes as much memory as this many ordinary document numbers,
 * because its state needs an entry in a map.
 */
export const STATUS_WEIGHT = 3
/**
 * The heap bytes that are not available for document numbers. They are reserved for V8's young generation, the program
 * itself, and the input that is being read.
 */
const HEAP_RESERVE = 128 * 2 ** 20
const STEP = 100_000
/**
 * The minimum length at which V8 stores a substring as a reference to the original string. V8 copies a shorter
 * substring by itself.
 */
const SLICE_LENGTH_MIN = 13

/**
 * Returns how many document numbers one comparison may keep in memory. The limit is lower with a small heap, because
 * Node aborts when the heap is full.
 */
export function documentsMax(): number {
  const fitting = (getHeapStatistics().heap_size_limit - HEAP_RESERVE) / DOCUMENT_SIZE
  return Math.min(DOCUMENTS_MAX, Math.max(1, Math.floor(fitting / STEP)) * STEP)
}

/**
 * Returns an independent copy of a substring. In V8, a substring keeps the whole original string in memory, and the
 * copy does not.
 */
export function copyOf(part: string): string {
  return part.length < SLICE_LENGTH_MIN ? part : Buffer.from(part).toString()
}
