import type { Session } from '../graph.ts'
import { changeFailures, passOverBelow } from './failing.ts'
import { recordGap } from './record-gap.ts'
import type { Counter } from './sequence.ts'
import type { Sequences } from './sequences.ts'

/**
 * Updates a counter's free and reserved numbers after a client has found `value` on a document. Call it before the
 * counter moves.
 *
 * If `value` is free or above the counter's last number, another program is writing numbers, and smaller free numbers
 * may be on documents too. They become gap records of the kind `jump`. A smaller reserved number is set aside (taken
 * out of use) if it is rolled back later.
 *
 * If the counter itself has issued `value`, as when a program reports its largest number at each start, smaller free
 * numbers stay free. Those that have failed repeatedly are skipped by later draws.
 *
 * @returns the first and the last free number that became a gap; undefined if none did
 */
export function markSmallerNumbersInUse(
  sequences: Sequences,
  session: Session,
  { value, owner, reason }: { readonly value: string; readonly owner: string; readonly reason: string },
  counter: Counter | undefined,
): { readonly from: string; readonly to: string } | undefined {
  if (counter === undefined) return undefined
  const { free, reserved } = counter
  const isForeign = value > counter.last || free.has(value)
  const isMeant = (from: string, to: string) => from <= value && (isForeign || to === value)
  const runs = [...free.ranges()]
    .filter(([from, to]) => isMeant(from, to))
    .map(([from, to]) => ({ from, to: to < value ? to : value }))
  for (const { from, to } of runs) {
    const numbers = free.remove(from, to)
    recordGap(
      sequences,
      counter,
      { from, to, numbers, kind: 'jump', reason, sinceMs: counter.freeChangedMs },
      session,
      owner,
    )
  }
  const passed = [...reserved.values()].filter((open) => isMeant(open.value, open.value))
  if (counter.failures !== undefined) {
    changeFailures(sequences, counter, (failures) => {
      for (const open of passed) failures.noteInUse(open.value)
      if (isForeign) failures.noteJump()
      failures.noteLargest(value)
    })
  }
  for (const open of passed) {
    open.isInUse = true
    sequences.core.rows.mark(open)
  }
  passOverBelow(sequences, counter, value)
  return runs.length === 0 ? undefined : { from: runs[0]!.from, to: runs.at(-1)!.to }
}
