import { isOwner, OWNER_EXPECTED } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, refuse } from '../result.ts'
import { checkReason } from '../session/end.ts'
import { successor } from './digits.ts'
import { isOpenFiling } from './filing.ts'
import { locateOpenCounter } from './locate.ts'
import type { Counter, Gap } from './sequence.ts'
import { checkPeriod } from './settle.ts'

// The operation `sequence.undo` reverts a jump that was made by mistake, for example to the largest possible number. If
// no number has been issued after the jump, the counter returns to its previous position, and the gap record of the
// jump is deleted.

interface Looked extends Found {
  readonly counter: Counter
}

export const sequenceUndo: SessionCommand<'sequence.undo', Looked> = {
  look({ sequences }, session, request) {
    const { owner, name, reason } = request
    if (!isOwner(owner)) return invalid('owner', owner, OWNER_EXPECTED)
    const place = locateOpenCounter(sequences, session, request)
    if (!place.ok) return place
    const bad = checkReason(reason) ?? checkPeriod(place, request)
    if (bad !== undefined) return bad
    const { counter } = place
    if (counter?.jumpedFrom === undefined) return refuse('noJump', { name })
    for (const gap of [sequences.jumpOf(counter), ...freeNumbersTaken(counter)]) {
      const state = gap?.record.filing?.state
      if (gap !== undefined && state !== undefined && !isOpenFiling(gap.record.filing))
        return refuse('badFiling', { gap: gap.id, is: state, wanted: 'undone' })
    }
    return { ok: true, counter }
  },

  take({ sequences, core, history }, session, { owner, name, reason }, { counter }) {
    const { last: value, jumpedFrom: before = '' } = counter
    for (const gap of freeNumbersTaken(counter)) {
      const { from, to } = gap.record
      sequences.gaps.remove(counter, gap)
      for (let free = from; free <= to; free = successor(free, counter.sequence.spec.digits)!)
        sequences.addFree(counter, free)
      sequences.noteFreeChanged(counter)
      const numbers = from === to ? from : `${from}..${to}`
      core.emitReason('sequence.returned', session.namespace, name, session.id, owner, numbers, 'undone')
    }
    counter.jumpGapsFrom = undefined
    const { from, to } = sequences.takeBack(counter) ?? { from: value, to: value }
    const numbers = from === to ? from : `${from}..${to}`
    core.emitReason('sequence.undone', session.namespace, name, session.id, owner, numbers, reason)
    history.write('sequence.undone', {
      name,
      by: session.who,
      value: `${value} ${before}`.trim(),
      reason,
      namespace: session.namespace,
    })
    return { ok: true, value: before === '' ? {} : { last: before } }
  },
}

/** Returns the gap records that the counter's last jump made from free numbers. */
function freeNumbersTaken({ gaps, jumpGapsFrom, jumpedFrom = '' }: Counter): Gap[] {
  if (jumpGapsFrom === undefined) return []
  return gaps.filter(
    ({ id, record }) => id >= jumpGapsFrom && record.kind === 'jump' && record.to <= jumpedFrom,
  )
}
