import type { RequestOf } from '@tranca/protocol'
import type { Holding, Resource } from '../graph.ts'
import { INCIDENT_LEVEL } from '../levels.ts'
import { nameKey } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, refuse } from '../result.ts'
import type { State } from '../state.ts'
import { checkReason } from './end.ts'
import { letGo } from './give-up.ts'

// holding.forceRelease: an administrator takes a lock, a record code or permits away. The holder may still believe that it
// has them: only the fencing token of a lock protects what it writes.

interface Looked extends Found {
  readonly holdings: readonly Holding[]
}

export const holdingForceRelease: SessionCommand<'holding.forceRelease', Looked> = {
  look(state, { namespace }, request) {
    const { kind, name, session, reason } = request
    const holdings = holdingsOf[kind](state, nameKey(namespace, name)).filter(({ owner }) => {
      return session === undefined || owner.session.id === session
    })
    return checkReason(reason) ?? (holdings.length > 0 ? { ok: true, holdings } : refuse('notHeld', { name }))
  },

  take(state, session, { kind, name, reason }, { holdings }) {
    for (const holding of holdings) {
      const { owner } = holding
      const { id, namespace, client } = owner.session
      letGo(state, holding, 0, 'forced')
      // Another thread of the owner may wait for it, from now on behind others.
      if (holding.isWaitedFor) state.waiters.suspect(owner)
      state.core.emitReason('holding.taken', namespace, name, id, owner.name, kind, reason)
      const user = state.core.level >= INCIDENT_LEVEL && owner.name !== '' ? ` [${owner.name}]` : ''
      state.history.write('holding.taken', {
        name,
        by: session.who,
        value: `${kind} ${client}${user}`,
        reason,
        namespace,
      })
    }
    return { ok: true, value: { ended: holdings.length } }
  },
}

type Kind = RequestOf<'holding.forceRelease'>['kind']

/** A kind that is missing does not compile. */
const holdingsOf: { readonly [K in Kind]: (state: State, key: string) => readonly Holding[] } = {
  lock: ({ locks }, key) => holdsOf(locks.table.get(key)),
  semaphore: ({ semaphores }, key) => holdsOf(semaphores.table.get(key)),
  code: ({ codes }, key) => {
    const hold = codes.table.get(key)
    return hold === undefined ? [] : [hold]
  },
}

function holdsOf(resource: Resource | undefined): Holding[] {
  const holds: Holding[] = []
  for (let hold = resource?.firstHold; hold !== undefined; hold = hold.nextOfResource) holds.push(hold)
  return holds
}
