// The state of the first release (directories of format 1), and its way into today's rows.
//
// Each member brings its own checkpoint, and applies the rest of the old log with today's code. So one member knows details
// that the checkpoint of another one lacks: the hash of a request, the time of a drain. The first leader of a later
// version removes these details at all members, and from that entry on their rows are equal again.

import type { Result } from './result.ts'
import { isRecord } from './row-shape.ts'
import { Answer } from './session/answer.ts'
import type { State } from './state.ts'

/** In place of the hash of a request, which has 31 bits: any request with the same id counts as the same request. */
export const UNKNOWN_BODY = 2 ** 31

/** Fields of answers that the first release did not have. */
const LATER_FIELDS: ReadonlySet<string> = new Set(['previous', 'sum', 'countsUntilMs', 'id'])

/** Whether the last leader was of the first release. Any later leader gives the cluster an incarnation. */
export function isLedByFormat1({ term, incarnation }: { term: number; incarnation: string }): boolean {
  return term > 0 && incarnation === ''
}

/** Whether the first release wrote this row of the table `x`. */
export function isFormat1Core(value: unknown): boolean {
  return isRecord(value) && !('incarnation' in value) && !('removed' in value)
}

/** The value of a row of the first release, with the fields that are required today. */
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

/** Removes what only those members know that have applied an old entry with today's code. */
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
      const answer = new Answer(session.id, id, { body: UNKNOWN_BODY, result: commonResult(result) })
      session.answers.add(answer)
      core.rows.mark(answer)
    }
  }
}

/** The part of a stored answer on which both versions agree. They word the details of a refusal differently. */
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
  // Today a reservation needs an id in its answer. Clients of the first release do not read it.
  return 'reissued' in common ? { ...common, id: 0 } : common
}
