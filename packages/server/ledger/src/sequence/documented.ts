import { expect } from '@tranca/messages'
import { type Range, Ranges } from '../database/ranges.ts'
import type { Session } from '../graph.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid } from '../result.ts'
import type { State } from '../state.ts'
import { recordCounter } from './changes.ts'
import { countBetween, isValue } from './digits.ts'
import { cutOut } from './emergency-records.ts'
import { isOpenFiling, RECONCILE } from './filing.ts'
import { locateCounter } from './locate.ts'
import { toSafeCount } from './record-gap.ts'
import { type Counter, Gap } from './sequence.ts'
import { checkPeriod } from './settle.ts'

// The operation `sequence.documented` reports that the application's documents do have certain numbers, although the
// database's table of numbers lacks them or they were declared as lost. The operation never makes a number free.

interface Looked extends Found {
  readonly counter: Counter
}

export const sequenceDocumented: SessionCommand<'sequence.documented', Looked> = {
  look({ sequences }, session, request) {
    const place = locateCounter(sequences, session, request)
    if (!place.ok) return place
    const { counter, spec } = place
    const expected = expect(spec.digits, { count: spec.width })
    for (const [at, { from, to }] of request.ranges.entries()) {
      if (!isValue(from, spec.digits, spec.width)) return invalid(`ranges[${at}].from`, from, expected)
      if (!isValue(to, spec.digits, spec.width)) return invalid(`ranges[${at}].to`, to, expected)
      if (to < from) return invalid(`ranges[${at}].to`, to, expect('atLeast', { min: from }))
    }
    const bad = checkPeriod(place, request)
    if (bad !== undefined) return bad
    return counter === undefined
      ? invalid('scope', request.name, expect('usedCounter'))
      : { ok: true, counter }
  },

  take(state, session, { ranges, repair }, { counter }) {
    const { databases } = state.sequences
    const { digits } = counter.sequence.spec
    const missing = new Ranges(digits)
    for (const range of [...databases.lostOf(counter), ...databases.emptiedOf(counter)]) missing.add(range)
    const found = ranges.flatMap((range) => missing.take(range))
    for (const range of found) databases.forget(counter, range)
    const changed = [
      ...found,
      ...(repair ? ranges.flatMap((one) => removeFromOpenGaps(state, session, counter, one)) : []),
    ]
    const count = toSafeCount(changed.reduce((sum, { from, to }) => sum + countBetween(from, to, digits), 0n))
    if (count > 0) {
      const ends = changed.flatMap(({ from, to }) => [from, to]).sort()
      const change = `${ends[0]}..${ends.at(-1)} (${count})`
      recordCounter(state, 'sequence.documented', session, counter, { change, reason: '' })
    }
    return { ok: true, value: { count } }
  },
}

/**
 * Removes the numbers of `range` from the counter's open gap records, because documents have these numbers. A record is
 * open if it was never filed with the tax authority, or was rejected or reopened. Records of unauthorized numbers are
 * not changed. Returns the removed parts.
 */
function removeFromOpenGaps(state: State, { client }: Session, counter: Counter, range: Range): Range[] {
  const { core } = state
  const { digits } = counter.sequence.spec
  const taken: Range[] = []
  for (const gap of counter.gaps.filter(
    ({ record }) => record.kind !== 'unauthorized' && isOpenFiling(record.filing),
  )) {
    const { record } = gap
    const [part] = new Ranges(digits, [record.from, record.to]).take(range)
    if (part === undefined) continue
    cutOut(state, counter, gap, part)
    // Disable `sequence.undo` for the counter's last jump. An undo deletes the single gap record that covers the jump,
    // and numbers may just have been cut out of that record.
    counter.jumpedFrom = undefined
    core.rows.mark(counter)
    taken.push(part)
    const { protocol = '', code = '' } = record.filing ?? {}
    // A confirmed number that was declared lost by mistake needs no gap record, unless the tax authority has received
    // the declaration. In that case a record stays, so that an auditor can find the protocol (receipt) number.
    if (record.wasConfirmed && protocol === '') continue
    const filing = { state: 'used', protocol, code, client, owner: RECONCILE, wallMs: core.wallMs } as const
    const count = toSafeCount(countBetween(part.from, part.to, digits))
    const used = new Gap(counter.key, core.nextOrder(), { ...record, ...part, count, filing })
    state.sequences.gaps.add(counter, used)
  }
  return taken
}
