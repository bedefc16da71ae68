import { expect } from '@tranca/messages'
import type { RequestOf, ResultOf } from '@tranca/protocol'
import { holdIfBehind } from '../database/held-doubts.ts'
import type { Session } from '../graph.ts'
import { REASON_LENGTH_MAX } from '../limits.ts'
import type { SessionCommand } from '../operation.ts'
import { invalid, refuse } from '../result.ts'
import type { State } from '../state.ts'
import { Doubt, isOfLostHolder } from './doubts.ts'
import type { Failure } from './failures.ts'
import { lostReason } from './jump.ts'
import { recordGap } from './record-gap.ts'
import { giveBackNumber } from './reservations.ts'
import { findOpen, recordSettlement, type SettlementTarget } from './settle.ts'

// The operation `sequence.rollback` gives back a reserved number that was not used. Normally, the number becomes free
// and is issued again. A number in doubt is given back only with evidence that no document has it (rule O25 in
// docs/internals/invariants.md), or on a report from the database for which it was reserved.

export const sequenceRollback: SessionCommand<'sequence.rollback', SettlementTarget> = {
  look({ sequences }, session, request) {
    const { name, value, evidence = '', database } = request
    if (typeof evidence !== 'string' || evidence.length > REASON_LENGTH_MAX) {
      return invalid('evidence', evidence, expect('length', { min: 0, max: REASON_LENGTH_MAX }))
    }
    const found = findOpen(sequences, session, request, 'rolledBack')
    if (!found.ok || !(found.open instanceof Doubt) || evidence.trim() !== '') return found
    // The program that has reserved a number needs no evidence only because its rollback comes after a time limit.
    const isOwn = found.open.session === session.id && found.open.owner === request.owner
    if (isOwn && isOfLostHolder(sequences.core, found.open)) return found
    if (
      database !== undefined &&
      sequences.databases.isSame(session.namespace, found.open.binding?.database, database)
    )
      return found
    return refuse('inDoubt', { name, value, id: found.open.id })
  },

  take: (state, session, request, found) => ({
    ok: true,
    value: endRolledBack(state, session, request, found, failureOf(request.evidence)),
  }),
}

function failureOf(evidence: string | undefined): Failure {
  if (evidence === 'writeRefused') return 'batch'
  return evidence === 'duplicateKey' ? evidence : 'rollback'
}

export function endRolledBack(
  state: State,
  session: Session,
  { name, owner, value, evidence = '', database, cause }: RequestOf<'sequence.rollback'>,
  { open }: SettlementTarget,
  failure: Failure,
): ResultOf<'sequence.rollback'> {
  const { sequences, core } = state
  if (open === undefined) return { value }
  if (database !== undefined && evidence.trim() === '' && holdIfBehind(state, open))
    return { value, held: true }
  recordSettlement(sequences, open, 'rolledBack', session, owner, evidence)
  if (!(open instanceof Doubt)) {
    giveBackNumber(sequences, open, 'rolledBack', failure, cause)
    return { value }
  }
  const { counter } = open
  sequences.doubts.remove(open)
  if (open.isRestored) {
    const reason = lostReason(core.loss?.index ?? counter.heldFrom, evidence)
    const gap = { from: value, to: value, numbers: 1n, kind: 'lost' as const, reason, sinceMs: open.sinceMs }
    recordGap(sequences, counter, gap, session, owner)
  } else {
    sequences.addFree(counter, value)
    sequences.noteFreeChanged(counter)
    if (open.failures !== undefined) sequences.suspects.add(counter.key, value, open.failures)
    core.emitReason('sequence.returned', session.namespace, name, session.id, owner, value, 'rolledBack')
  }
  return { value }
}
