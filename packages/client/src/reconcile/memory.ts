import { getHeapStatistics } from 'node:v8'

const DOCUMENTS_MAX = 20_000_000
/** A number of 20 digits, its place in a list that grows, and the copies of that list for sorting. */
export const DOCUMENT_SIZE = 80
/** For the young generation, the program itself, and the input that is being read. */
const HEAP_RESERVE = 128 * 2 ** 20
const STEP = 100_000
/** V8 copies a shorter part of a text by itself. */
const SLICE_LENGTH_MIN = 13

/** How many numbers one run may keep. A small heap lowers it, because Node aborts when the heap is full. */
export function documentsMax(): number {
  const fitting = (getHeapStatistics().heap_size_limit - HEAP_RESERVE) / DOCUMENT_SIZE
  return Math.min(DOCUMENTS_MAX, Math.max(1, Math.floor(fitting / STEP)) * STEP)
}

/** A part of a text keeps the whole text in memory, and this copy does not. */
export function copyOf(part: string): string {
  return part.length < SLICE_LENGTH_MIN ? part : Buffer.from(part).toString()
}
