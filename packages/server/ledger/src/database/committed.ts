import type { RequestOf } from '@tranca/protocol'
import { blocksNewCounters } from '../core.ts'
import type { Session } from '../graph.ts'
import { nameOf, namespaceOf } from '../names.ts'
import { recordCounter } from '../sequence/changes.ts'
import { countBetween, isValue } from '../sequence/digits.ts'
import { jump } from '../sequence/jump.ts'
import { placeOf, scopeOf } from '../sequence/locate.ts'
import { nextNew } from '../sequence/next-value.ts'
import type { Counter } from '../sequence/sequence.ts'
import { countersByTableKey } from '../sequence/table-keys.ts'
import type { State } from '../state.ts'

// After a restore of the cluster, each client reports the largest number of each counter that it has seen committed. A
// report never stops a counter that is issuing numbers, and advances it no further than `sequence.ensureAtLeast` could.

type Committed = NonNullable<RequestOf<'sequence.checkTable'>['committed']>

/** The reason in the gap record that is written when a counter skips past a number that a client has seen committed. */
const REASON = 'committedByClient'

export function noteCommitted(state: State, session: Session, database: number, committed: Committed): void {
  const { core, sequences } = state
  // A cluster that was never restored or set back has a record of every number that it issued. So the client's report
  // is about another cluster, and is ignored.
  if (core.loss === undefined) return
  const { namespace, client } = session
  const { wallMs: restoredMs } = core.loss
  // Detect whether clients have used a copy of this cluster that was started after the restore. The committed numbers
  // that they report may then come from that copy. In that case, their reports apply only to counters that are held
  // (stopped until an administrator releases them).
  const isCopyUsed = core.lineage?.service.copies.some(({ startMs }) => startMs > restoredMs) === true
  const keys = committed.map(({ counter }) => counter)
  // Two spellings of a company branch can give two counters the same key in the ERP's table. A committed number that a
  // client reports for that key applies to the last of them in this list.
  const named = countersByTableKey(sequences, namespace, keys)
  const counters = new Map(named.map((counter) => [counter.tableKey, counter]))
  for (const { counter: key, value } of committed) {
    const counter = counters.get(key)
    if (counter !== undefined && !isBeyondLastNumber(counter, namespace, value)) continue
    if (counter === undefined && sequences.closures.hasTableKey(namespace, key)) continue
    if (
      isCopyUsed &&
      (counter === undefined ? !blocksNewCounters(core.loss, namespace) : counter.heldFrom === 0)
    )
      continue
    const isNew = sequences.claims.add(namespace, key, { value, database, client })
    if (isNew && counter?.heldFrom === 0) skipPastCommitted(state, session, counter, value)
  }
}

function isBeyondLastNumber(
  { key, last, sequence: { spec } }: Counter,
  namespace: string,
  value: string,
): boolean {
  return namespaceOf(key) === namespace && isValue(value, spec.digits, spec.width) && value > last
}

/**
 * Advances a counter past a number that a client reports as committed after the counter was already released, unless
 * the jump exceeds `jumpMax`. The client's report stays stored, because some numbers may have been issued twice since
 * the release.
 */
function skipPastCommitted(state: State, session: Session, counter: Counter, value: string): void {
  const { sequence, last } = counter
  const { spec, jumpMax = state.core.limits.jumpMax } = sequence
  const next = nextNew(counter, spec)
  if (next === undefined || countBetween(next, value, spec.digits) > BigInt(jumpMax)) return
  const scope = scopeOf(counter)
  const request = { op: 'sequence.ensureAtLeast', owner: '', name: nameOf(sequence.key), scope } as const
  jump(state.sequences, session, { ...request, value, reason: REASON }, placeOf(counter), true)
  recordCounter(state, 'sequence.set', session, counter, { change: `${last} -> ${value}`, reason: REASON })
}
