import type { Session } from '../graph.ts'
import { nameOf } from '../names.ts'
import type { State } from '../state.ts'
import type { Counter, Sequence } from './sequence.ts'

// The history has each change of a sequence's settings, by `sequence.configure` or by `sequence.define`.

/** Members of an older version do not write these lines. */
const CHANGES_LEVEL = 4
/** A word of the wire has 512 bytes. Two prefixes of 64 bytes and all other settings may be longer. */
const TEXT_LENGTH_MAX = 380

type Settings = Readonly<Record<string, string | number | boolean>>

export function settingsOf(
  { core }: State,
  { spec, jumpMax, mustFile = false, isChained }: Sequence,
): Settings {
  const { hasPeriodPrefix: _derived, ...named } = spec
  return { ...named, jumpMax: jumpMax ?? core.limits.jumpMax, mustFile, chained: isChained }
}

/** Writes one line if a setting differs from `before`. */
export function recordChanges(state: State, session: Session, sequence: Sequence, before: Settings): void {
  if (state.core.level < CHANGES_LEVEL) return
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

/** Writes one line about a counter: `01/0101/2026: 000500 -> 000900`. */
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
