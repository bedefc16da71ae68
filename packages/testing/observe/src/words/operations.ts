import type { Operation } from '@tranca/history-checker'
import { LockHistory } from './locks.ts'
import { NumberHistory, type Numbering, plainNumbers } from './numbers.ts'
import { PermitHistory } from './permits.ts'
import type { Seen } from './seen.ts'
import { UnitHistory } from './units.ts'

/**
 * Translates the record of all clients for the history checker. The simulator, the drills and the demonstration use
 * this one translation. When an owner or a session ends, its locks, reserved numbers and permits also end. These ends
 * become operations without an answer. Refusals are left out: a lock can be reserved for a waiting request, or locked
 * for some time after the end of a session.
 *
 * @param options.numbers maps values to positions; default: decimal digits, one scope for each name
 * @param options.units the pool of all licenses; default: licenses are left out, because they have more rules than a
 * pool
 */
export function operationsOf(
  { calls, endings }: Seen,
  options: { readonly numbers?: Numbering; readonly units?: string } = {},
): Operation[] {
  const { numbers = plainNumbers, units } = options
  const histories = [
    new LockHistory(),
    new NumberHistory(numbers),
    new PermitHistory(),
    ...(units === undefined ? [] : [new UnitHistory(units)]),
  ]
  const ends = [...endings]
  for (const call of calls) {
    // Calls without a session were never sent.
    if (call.session === 0) continue
    for (const one of histories) one.see(call)
    const { request, outcome, callMs: atMs } = call
    if (request.op === 'session.end' && outcome !== 'refused') ends.push({ session: request.session, atMs })
  }
  for (const ending of ends) for (const one of histories) one.ended(ending)
  return histories.flatMap(({ operations }) => operations)
}
