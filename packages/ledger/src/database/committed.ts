import type { RequestOf } from '@tranca/protocol'
import { isClosed } from '../core.ts'
import type { Session } from '../graph.ts'
import { CAPACITY_LEVEL } from '../levels.ts'
import { nameOf, namespaceOf } from '../names.ts'
import { recordCounter } from '../sequence/changes.ts'
import { countBetween, isValue } from '../sequence/digits.ts'
import { jump } from '../sequence/jump.ts'
import type { Counter } from '../sequence/sequence.ts'
import { nextNew, placeOf, scopeOf } from '../sequence/sequences.ts'
import { countersByTableKey } from '../sequence/table-keys.ts'
import type { State } from '../state.ts'

// After a restore, each client reports the largest number that it has seen committed. A client's report never stops an
// active counter, and moves one no further than `sequence.ensureAtLeast` could.

type Committed = NonNullable<RequestOf<'sequence.checkTable'>['committed']>

/** The reason of the gap record of such a move. */
const REASON = 'committedByClient'

export function noteCommitted(state: State, session: Session, database: number, committed: Committed): void {
  const { core, sequences } = state
  // This cluster remembers all that it has issued, so the client means another one.
  if (core.loss === undefined) return
  const { namespace, client } = session
  const { wallMs: restoredMs } = core.loss
  // A client that has used a later copy of this cluster reports the numbers of that copy. Only a held counter listens to it.
  const isCopyUsed = core.lineage?.service?.copies.some(({ startMs }) => startMs > restoredMs) === true
  const keys = committed.map(({ counter }) => counter)
  const named = (core.level < CAPACITY_LEVEL ? sequences.table.namespaces() : [namespace])
    .flatMap((one) => countersByTableKey(sequences, one, keys))
    // Two spellings of a branch share a key. The last one counts.
    .sort((a, b) => (core.level < CAPACITY_LEVEL ? a.linkOrder - b.linkOrder : 0))
  const counters = new Map(named.map((counter) => [counter.tableKey, counter]))
  for (const { counter: key, value } of committed) {
    const counter = counters.get(key)
    if (counter !== undefined && !isForgotten(counter, namespace, value)) continue
    if (counter === undefined && sequences.closures.hasTableKey(namespace, key)) continue
    if (isCopyUsed && (counter === undefined ? !isClosed(core.loss, namespace) : counter.heldFrom === 0))
      continue
    const isNew = sequences.claims.add(namespace, key, { value, database, client })
    if (isNew && counter?.heldFrom === 0) goOnAfter(state, session, counter, value)
  }
}

function isForgotten({ key, last, sequence: { spec } }: Counter, namespace: string, value: string): boolean {
  return namespaceOf(key) === namespace && isValue(value, spec.digits, spec.width) && value > last
}

/** The client has come after the counter was released. Its claim stays, because some numbers may have come twice by now. */
function goOnAfter(state: State, session: Session, counter: Counter, value: string): void {
  const { sequence, last } = counter
  const { spec, jumpMax = state.core.limits.jumpMax } = sequence
  const next = nextNew(counter, spec)
  if (next === undefined || countBetween(next, value, spec.digits) > BigInt(jumpMax)) return
  const scope = scopeOf(counter)
  const request = { op: 'sequence.ensureAtLeast', owner: '', name: nameOf(sequence.key), scope } as const
  jump(state.sequences, session, { ...request, value, reason: REASON }, placeOf(counter))
  recordCounter(state, 'sequence.set', session, counter, { change: `${last} -> ${value}`, reason: REASON })
}
