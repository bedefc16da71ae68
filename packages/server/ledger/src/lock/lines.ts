import { expect } from '@tranca/messages'
import type { LockMode } from '../contract.ts'
import type { Core } from '../core.ts'
import { invalid, type Refusal } from '../result.ts'

// One item (a "line") in the list of locks of a request, like a line of an invoice. A name that is repeated in the list
// is locked once, but the answer has a count for each line.

export interface LockLine {
  readonly name: string
  readonly mode: LockMode
}

export interface Merged {
  /**
   * The requested locks without duplicates, in the order of their first appearance. A lock is exclusive if any of its
   * occurrences in the request is.
   */
  readonly wanted: readonly LockLine[]
  /**
   * For each item in the request's list of locks, its index in the list without duplicates (`wanted`). Undefined if no
   * name is repeated.
   */
  readonly places: readonly number[] | undefined
}

export function mergeLines(lines: readonly LockLine[]): Merged {
  if (lines.length === 1) return { wanted: lines, places: undefined }
  const wanted: LockLine[] = []
  const known = new Map<string, number>()
  const places = lines.map((line) => {
    const place = known.getOrInsert(line.name, wanted.length)
    if (place === wanted.length || line.mode === 'exclusive') wanted[place] = line
    return place
  })
  return { wanted, places: wanted.length === lines.length ? undefined : places }
}

export function countsOfLines(counts: readonly number[], places: Merged['places']): readonly number[] {
  return places === undefined ? counts : places.map((place) => counts[place]!)
}

export function checkLineCount({ limits }: Core, field: string, count: number): Refusal | undefined {
  const max = limits.locksPerRequestMax
  return count < 1 || count > max ? invalid(field, count, expect('names', { min: 1, max })) : undefined
}
