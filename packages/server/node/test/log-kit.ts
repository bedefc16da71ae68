import { Buffer } from 'node:buffer'
import type { Entry } from '@tranca/raft-ts'
import { type LogPoint, sumAfter } from '@tranca/storage'
import type { OwnLog } from '../src/members/log-points.ts'

/** Entries behind `index`, one for each of the words: its term is the digit that the word begins with. */
export function entriesOf(index: number, ...words: readonly string[]): Entry[] {
  return words.map((word, at) => ({
    index: index + at + 1,
    term: Number(word[0]),
    type: 'normal',
    data: Buffer.from(word),
  }))
}

/** A log as `compareAppend` and its like see it. What is cut off is known by its last point alone. */
export function logOf(entries: readonly Entry[], cut = 0): OwnLog {
  const points: LogPoint[] = [{ index: 0, term: 0, sum: 0 }]
  for (const entry of entries) {
    const { index, term } = entry
    points.push({ index, term, sum: sumAfter(points.at(-1)!.sum, entry) })
  }
  return {
    point: (index) => (index < cut ? undefined : points[index]),
    lastIndex: () => points.length - 1,
    firstIndex: () => cut + 1,
  }
}
