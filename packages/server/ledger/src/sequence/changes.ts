import type { Session } from '../graph.ts'
import { nameOf } from '../names.ts'
import type { State } from '../state.ts'
import type { Counter, Sequence } from './sequence.ts'

// This file writes changes of sequences and counters to the cluster's history. Each change of a sequence's settings is
// recorded, whether `sequence.configure` or `sequence.define` made it.

/**
 * The length at which the description of changed settings is cut. The protocol limits this text field to 512 bytes, and
 * a description with two prefixes of 64 bytes and all other settings could be longer.
 */
const TEXT_LENGTH_MAX = 380

type Settings = Readonly<Record<string, string | number | boolean>>

export function settingsOf(
  { core }: State,
  { spec, jumpMax, mustFile = false, isChained }: Sequence,
): Settings {
  const { hasPeriodPrefix: _period, hasScopePrefix: _scope, lacksOffset: _offset, ...named } = spec
  return { ...named, jumpMax: jumpMax ?? core.limits.jumpMax, mustFile, chained: isChained }
}

/**
 * Writes one history entry that lists the settings of the sequence that differ from `before`. Writes nothing if no
 * setting has changed.
 */
export function recordChanges(state: State, session: Session, sequence: Sequence, before: Settings): void {
  const changes = Object.entries(settingsOf(state, sequence))
    .filter(([setting, now]) => now !== before[setting])
    .map(([setting, now]) => `${setting} ${JSON.stringify(before[setting])} -> ${JSON.stringify(now)}`)
  if (changes.length === 0) return
  const value = changes.join(', ').slice(0, TEXT_LENGTH_MAX)
  state.history.write('sequence.configured', {
    name: nameOf(sequence.key),
    by: session.who,
    value,
    namespace: session.namespace,
  })
}

/**
 * Writes one history entry about a change of a counter. The text begins with company, branch and period, as in
 * `01/0101/2026: 000500 -> 000900`.
 */
export function recordCounter(
  { history }: State,
  kind: 'sequence.set' | 'sequence.gap' | 'sequence.documented',
  session: Session,
  { key }: Counter,
  { change, reason }: { readonly change: string; readonly reason: string },
): void {
  const [namespace = '', name = '', ...scope] = key.split('\0')
  const place = scope.join('/').replace(/\/+$/, '')
  history.record(kind, session, {
    name,
    value: place === '' ? change : `${place}: ${change}`,
    reason,
    namespace,
  })
}
