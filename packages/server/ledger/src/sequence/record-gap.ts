import type { GapRecord } from '../contract.ts'
import type { Session } from '../graph.ts'
import { REASON_LENGTH_MAX } from '../limits.ts'
import { nameOf } from '../names.ts'
import type { Unusable } from './authorized.ts'
import { countBetween } from './digits.ts'
import { forgetFailures } from './failing.ts'
import { leftOutMs } from './gap-dates.ts'
import { scopeOf } from './locate.ts'
import { type Counter, Gap } from './sequence.ts'

import type { Sequences } from './sequences.ts'

export function recordUnusable(
  sequences: Sequences,
  counter: Counter,
  unusable: Unusable,
  session: Session,
  owner: string,
): void {
  const { from, to, kind, why } = unusable
  const numbers = countBetween(from, to, counter.sequence.spec.digits)
  const reason = why.slice(0, REASON_LENGTH_MAX)
  recordGap(sequences, counter, { from, to, kind, reason, numbers }, session, owner)
}

/**
 * Writes a gap record for a range of numbers that the counter will never issue. Returns how many numbers the record
 * has.
 */
export function recordGap(
  sequences: Sequences,
  counter: Counter,
  gap: Pick<GapRecord, 'from' | 'to' | 'kind' | 'reason' | 'wasConfirmed'> & {
    readonly numbers: bigint
    /**
     * A wall-clock time at which the numbers were already without a document. The gap record is dated no later than
     * this time.
     */
    readonly sinceMs?: number | undefined
    /**
     * True if documents have these numbers. They were never skipped, so the gap record gets the current time and is
     * not backdated.
     */
    readonly isUsed?: boolean
  },
  session: Pick<Session, 'id' | 'client' | 'namespace'>,
  owner: string,
): number {
  const { from, to, kind, reason, numbers, wasConfirmed } = gap
  const count = toSafeCount(numbers)
  const name = nameOf(counter.sequence.key)
  const { wallMs: recordedMs } = sequences.core
  const wallMs = gap.isUsed
    ? recordedMs
    : Math.max(
        0,
        Math.min(
          recordedMs,
          gap.sinceMs ?? recordedMs,
          leftOutMs(counter, from, sequences.authorized.get(counter.key)),
        ),
      )
  const entry = new Gap(counter.key, sequences.core.nextOrder(), {
    name,
    scope: scopeOf(counter),
    from,
    to,
    count,
    kind,
    reason,
    session: session.id,
    client: session.client,
    owner,
    wallMs,
    ...(wasConfirmed && { wasConfirmed }),
    ...(wallMs < recordedMs && { recordedMs }),
  })
  sequences.gaps.add(counter, entry)
  forgetFailures(sequences, counter, from, to)
  sequences.suspects.forget(counter.key, from, to)
  sequences.databases.forget(counter, { from, to })
  const value = from === to ? from : `${from}..${to}`
  sequences.core.emitReason(
    'sequence.gap',
    session.namespace,
    name,
    session.id,
    owner,
    value,
    entry.record.reason,
  )
  return count
}

/** Converts a count to a `number`. The result is exact up to 2^53 - 1, and larger counts are capped at that value. */
export function toSafeCount(count: bigint): number {
  const max = BigInt(Number.MAX_SAFE_INTEGER)
  return Number(count < max ? count : max)
}
