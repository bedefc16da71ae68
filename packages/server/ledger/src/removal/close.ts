import { expect } from '@tranca/messages'
import type { RequestOf } from '@tranca/protocol'
import type { Session } from '../graph.ts'
import { nameKey } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { invalid, READY, type Refusal, refuse } from '../result.ts'
import type { State } from '../state.ts'
import { labelOf } from './closures.ts'
import { checkSessions, obstacleAt } from './obstacles.ts'
import { checkSelection, closureName } from './selection.ts'

// The operation `sequence.close` is the first step of a removal. The selected sequences or periods stop issuing
// numbers, so the records that are exported next are complete. With `reuse`, the operation instead allows a removed
// name again.

export const sequenceClose: SessionCommand<'sequence.close'> = {
  look(state, session, request) {
    const { core, sequences } = state
    const { namespace } = session
    const bad = checkSelection(request, core.wallMs)
    if (bad !== undefined) return bad
    // Refuse to close sequences while `sequence.copy` is copying this namespace into a test namespace. The list of
    // closed sequences was copied at the start. So the test namespace would get neither the counters that are removed
    // now, nor the record that they are closed.
    if (core.jobs.queue.some(({ work }) => work.kind === 'copy' && work.from === namespace))
      return refuse('namespaceBusy', { namespace })
    if (request.reuse) return checkReuse(state, session, request) ?? READY
    return (
      (request.isTenant ? checkSessions(state, namespace, session.id) : undefined) ??
      sequences.closures.checkRoom(namespace, [closureName(request)]) ??
      READY
    )
  },

  take({ core, sequences: { closures }, history }, session, request) {
    const { namespace } = session
    const { before, reuse } = request
    const key = nameKey(namespace, closureName(request))
    const name = labelOf(key)
    if (reuse) {
      const closure = closures.table.get(key)!
      closures.change(closure, { isRemoved: undefined, removed: undefined, cut: undefined })
      history.record('sequence.reused', session, { name, namespace })
    } else {
      if (closures.close(key, { before, isRemoved: before === undefined }))
        history.record('sequence.closed', session, { name, value: before ?? '', namespace })
      const closure = closures.table.get(key)!
      closures.change(closure, { removed: closure.value.removed ?? 0 })
    }
    return { ok: true, value: { revision: core.order, closedMs: Math.max(0, Math.floor(core.wallMs)) } }
  },
}

function checkReuse(
  { sequences: { closures, counters } }: State,
  { namespace }: Session,
  request: RequestOf<'sequence.close'>,
): Refusal | undefined {
  const { name, before } = request
  if (before !== undefined) return invalid('before', before, expect('staysClosed'))
  const { isRemoved, cut } = closures.table.get(nameKey(namespace, closureName(request)))?.value ?? {}
  if (!isRemoved)
    return closures.checkName(nameKey(namespace, name)) ?? invalid('name', name, expect('removedName'))
  return cut !== undefined && counters.has(cut) ? obstacleAt(cut, 'unfinished', { pattern: name }) : undefined
}
