import { counterKey } from '@tranca/protocol'
import { blocksNewCounters } from '../core.ts'
import { nameOf, namespaceOf } from '../names.ts'
import { type Refusal, refuse } from '../result.ts'
import { isValue } from './digits.ts'
import type { CounterLookup } from './locate.ts'
import { scopeOf } from './locate.ts'
import type { Counter } from './sequence.ts'

import type { Sequences } from './sequences.ts'

/**
 * Refuses to issue numbers from a counter that is on hold after a restore, because the lost log entries may have
 * issued these numbers already.
 */
export function checkHeld(sequences: Sequences, name: string, place: CounterLookup): Refusal | undefined {
  const { sequenceKey, counter } = place
  // The counter does not exist, but a client has reported a committed number of it. So the restore has lost the
  // counter, and it must not begin again as a new one.
  const isClaimed = counter === undefined && claimAt(sequences, place) !== undefined
  const heldFrom = isClaimed ? sequences.core.loss!.index : heldFromOf(sequences, sequenceKey, counter)
  if (heldFrom === 0) return undefined
  return refuse('sequenceHeld', { name, heldFrom, ...(counter && { last: counter.last }) })
}

/**
 * Returns true if an administrator must still state the counter's last number after a restore: the counter is on
 * hold, or a client has reported a committed number that the cluster had lost.
 */
export function isHeldOrClaimed(sequences: Sequences, counter: Counter): boolean {
  if (counter.heldFrom > 0) return true
  const namespace = namespaceOf(counter.key)
  return (
    sequences.claims.table.in(namespace).size > 0 &&
    sequences.claims.largestOf(namespace, counter.tableKey) !== undefined
  )
}

/**
 * Returns the largest number that a client has reported as committed after a restore, if it is above the counter's
 * last number; otherwise undefined.
 */
export function claimAt(
  sequences: Sequences,
  place: Pick<CounterLookup, 'sequenceKey' | 'spec' | 'counter' | 'scopeKey'>,
): string | undefined {
  const { sequenceKey, spec, counter } = place
  if (sequences.claims.table.size === 0) return undefined
  const namespace = namespaceOf(sequenceKey)
  if (sequences.claims.table.in(namespace).size === 0) return undefined
  const value = sequences.claims.largestOf(
    namespace,
    counterKey(namespace, nameOf(sequenceKey), scopeOf(place)),
  )
  const isAbove = value !== undefined && value > (counter?.last ?? '')
  return isAbove && isValue(value, spec.digits, spec.width) ? value : undefined
}

/**
 * Returns the log index of the restore that keeps a counter on hold, or 0 if the counter may issue numbers. A counter
 * that does not exist can be on hold too, because the lost log entries may have created it.
 */
export function heldFromOf(sequences: Sequences, sequenceKey: string, counter: Counter | undefined): number {
  if (counter !== undefined) return counter.heldFrom
  const { loss } = sequences.core
  if (loss === undefined) return 0
  const isExpected = loss.floors?.some((one) => one.sequenceKey === sequenceKey)
  return isExpected || blocksNewCounters(loss, namespaceOf(sequenceKey)) ? loss.index : 0
}

export function setHeldFrom(sequences: Sequences, counter: Counter, heldFrom: number): void {
  counter.heldFrom = heldFrom
  sequences.heldCounters.update(counter)
  // The last jump of a counter on hold cannot be undone, because the lost log entries may have issued numbers after
  // that jump.
  if (heldFrom > 0) counter.jumpedFrom = undefined
  sequences.core.rows.mark(counter)
}
