import type { Core } from './core.ts'
import { ADMIN_GUARDS_LEVEL } from './levels.ts'
import { type Detail, type Refusal, refuse } from './result.ts'

// A command that takes something away can say in its field `seen` what a person was shown. The ledger compares that in
// the same step in which it executes the command.

/** Returns the field `seen` of a request, or undefined while some member would not compare it. */
export function seenIn<T>({ level }: Core, request: { readonly seen?: T | undefined }): T | undefined {
  return level >= ADMIN_GUARDS_LEVEL ? request.seen : undefined
}

type What = 'holders' | 'unit' | 'session' | 'named' | 'share' | 'user' | 'counter' | 'filing' | 'key'

/** Returns the refusal for a request whose field `seen` is out of date. `now` describes the present state. */
export function changedMeanwhile(what: What, now: Detail): Refusal {
  return refuse('changedMeanwhile', { what, ...now })
}
