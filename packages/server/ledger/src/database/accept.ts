import { expect } from '@tranca/messages'
import { REASON_LENGTH_MAX } from '../limits.ts'
import { nameOf } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, refuse } from '../result.ts'
import { countBetween, isValue } from '../sequence/digits.ts'
import { locateCounter, scopeOf } from '../sequence/locate.ts'
import { toSafeCount } from '../sequence/record-gap.ts'
import type { Counter } from '../sequence/sequence.ts'
import { checkPeriod } from '../sequence/settle.ts'
import type { Database } from './database.ts'
import { type Dismissal, dismissClaim, findClaim } from './dismiss.ts'
import type { Range } from './ranges.ts'
import { mayLag, otherTable } from './two-tables.ts'

// The command `sequence.acceptDatabase`. An administrator accepts an ERP database as it is, which ends the warnings
// about it, or states that some numbers that its table `tranca_numbers` lacks are on documents.

interface Looked extends Found {
  readonly database: Database
  /** The counter of the numbers that the request names. Absent if the request names no numbers. */
  readonly counter?: Counter
  readonly dismissal?: Dismissal
}

export const sequenceAcceptDatabase: SessionCommand<'sequence.acceptDatabase', Looked> = {
  look({ sequences }, session, { database: id, reason, numbers, dismiss }) {
    if (reason.length < 1 || reason.length > REASON_LENGTH_MAX) {
      return refuse('badReason', { length: reason.length, min: 1, max: REASON_LENGTH_MAX })
    }
    const database = sequences.databases.get(session.namespace, id)
    if (database === undefined) return invalid('database', id, expect('knownDatabase'))
    if (dismiss !== undefined) {
      const dismissal = findClaim(sequences, database, dismiss)
      return dismissal.ok ? { ok: true, database, dismissal } : dismissal
    }
    if (numbers === undefined) return { ok: true, database }
    const place = locateCounter(sequences, session, numbers)
    if (!place.ok) return place
    const { counter, spec } = place
    const { name, from, to } = numbers
    const expected = expect(spec.digits, { count: spec.width })
    if (!isValue(from, spec.digits, spec.width)) return invalid('numbers.from', from, expected)
    if (!isValue(to, spec.digits, spec.width)) return invalid('numbers.to', to, expected)
    if (to < from) return invalid('numbers.to', to, expect('atLeast', { min: from }))
    const bad = checkPeriod(place, numbers)
    if (bad !== undefined) return bad
    if (counter === undefined) return invalid('numbers.scope', name, expect('usedCounter'))
    return { ok: true, database, counter }
  },

  take(state, session, { reason, numbers: only }, { database, counter, dismissal }) {
    if (dismissal !== undefined)
      return { ok: true, value: { count: dismissClaim(state, session, dismissal, reason) } }
    const { core, history } = state
    const { databases } = state.sequences
    // The numbers that a database lacks are not shown to the administrator as lost while a replica may lag, or while a
    // second table has the same database id. A request that accepts the whole database must not write off numbers that
    // were not shown.
    const areListed = !mayLag(database, core.wallMs) && otherTable(state, database, core.wallMs) === undefined
    let numbers = 0n
    for (const confirmed of database.confirmed.values()) {
      const { lost, emptied } = confirmed
      if (lost.list.length + emptied.list.length === 0) continue
      if (only === undefined ? !areListed : confirmed.counter !== counter) continue
      for (const range of only === undefined ? lost.takeAll() : [...lost.take(only), ...emptied.take(only)]) {
        numbers += countBetween(range.from, range.to, confirmed.counter.sequence.spec.digits)
        confirmed.unchecked.take(range)
      }
      databases.changed(confirmed)
    }
    const { id, namespace } = database.value
    if (only === undefined) databases.accept(database)
    history.record('sequence.databaseAccepted', session, {
      name: String(id),
      value: counter && only ? `${numbers} (${labelOf(counter, only)})` : String(numbers),
      reason,
      namespace,
    })
    return { ok: true, value: { count: toSafeCount(numbers) } }
  },
}

function labelOf(counter: Counter, { from, to }: Range): string {
  const { company, branch, period } = scopeOf(counter)
  return `${nameOf(counter.sequence.key)} ${company}/${branch}/${period} ${from}..${to}`
}
