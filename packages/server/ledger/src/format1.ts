// This file converts the state of the first release (data directories of format 1) to the current rows.
//
// Each member starts from its own checkpoint, and applies the rest of the old log with the current code. So one member
// may store details that the checkpoint of another member lacks: the hash of a request, or the time of a drain. The
// first leader of a later version removes these details on all members. From that log entry on, their rows are equal
// again.

import type { Result } from './result.ts'
import { isRecord } from './row-shape.ts'
import { StoredAnswer } from './session/answer.ts'
import type { State } from './state.ts'

/**
 * The placeholder for a request hash that is not known. Real hashes have 31 bits, so none equals it. With this value,
 * any request with the same id counts as a retry.
 */
export const UNKNOWN_BODY = 2 ** 31

/** The names of the answer fields that were added after the first release. */
const LATER_FIELDS: ReadonlySet<string> = new Set(['previous', 'sum', 'countsUntilMs', 'id'])

/**
 * Returns whether the last leader ran the first release. Such a cluster has no incarnation id, because only leaders of
 * later versions set one.
 */
export function isLedByFormat1({ term, incarnation }: { term: number; incarnation: string }): boolean {
  return term > 0 && incarnation === ''
}

/** Returns whether this value of the row `x` (the ledger's shared state) was written by the first release. */
export function isFormat1Core(value: unknown): boolean {
  return isRecord(value) && !('incarnation' in value) && !('removed' in value)
}

/**
 * Returns the value of a row that the first release wrote, with defaults for the fields that the current format
 * requires.
 */
export function upgradedValue(prefix: string, value: unknown): unknown {
  if (!isRecord(value)) return value
  switch (prefix) {
    case 'x':
      return { ...value, removed: [], incarnation: '' }
    case 'n':
      return { ...value, drainedMs: 0, drainForMs: 0, drainEndsMs: 0, promoted: 0 }
    case 'a':
      return { body: UNKNOWN_BODY, result: value }
    case 'w':
      return { ...value, body: UNKNOWN_BODY }
    default:
      return value
  }
}

/**
 * Makes the members' rows equal after an upgrade from the first release. It removes the details that a member only has
 * if it applied old log entries with the current code.
 */
export function leaveFormat1({ core, members, sequences, sessions }: State): void {
  core.removed = []
  sequences.settlements.clear()
  for (const member of members.table.values()) {
    member.drainedMs = 0
    core.rows.mark(member)
  }
  for (const session of sessions.table.values()) {
    for (const waiter of session.waiting.values()) {
      waiter.body = UNKNOWN_BODY
      core.rows.mark(waiter)
    }
    for (const { id, result } of [...session.answers.values()]) {
      sessions.forget(session, id)
      const answer = new StoredAnswer(session.id, id, { body: UNKNOWN_BODY, result: commonResult(result) })
      session.answers.add(answer)
      core.rows.mark(answer)
    }
  }
}

/**
 * Returns the part of a stored answer that is equal in the first release and in the current one. The details of a
 * refusal are dropped, because the two versions word them differently.
 */
function commonResult(result: Result): Result {
  return (
    result.ok
      ? { ok: true, value: commonValue(result.value) }
      : { ok: false, cause: result.cause, detail: {} }
  ) as Result
}

function commonValue(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(commonValue)
  if (!isRecord(value)) return value
  const names = Object.keys(value).filter((name) => value[name] !== undefined && !LATER_FIELDS.has(name))
  const common = Object.fromEntries(names.sort().map((name) => [name, commonValue(value[name])]))
  // The current format requires an `id` in the answer to a number reservation, so add 0. Clients of the first release
  // do not read that field.
  return 'reissued' in common ? { ...common, id: 0 } : common
}
