import type { RequestOf } from '@tranca/protocol'
import type { Holding, Resource } from '../graph.ts'
import { nameKey } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, refuse } from '../result.ts'
import type { State } from '../state.ts'
import { checkReason } from './end.ts'
import { releaseHolding } from './give-up.ts'
import { closeKeeperIfEmpty } from './keepers.ts'

// With `holding.forceRelease`, an administrator takes a lock, a reserved code or semaphore permits away from their
// holder. The holder may continue to work as if it had them. Only the fencing token of a lock protects against its
// later writes.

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
      releaseHolding(state, holding, 0, 'forced')
      // Schedule a deadlock search for the owner that lost the lock. Another of its threads may be waiting for the same
      // lock. That thread could skip the queue while its owner was a holder, but must wait behind other owners from
      // here on.
      if (holding.isWaitedFor) state.waiters.suspect(owner)
      state.core.emitReason('holding.taken', namespace, name, id, owner.name, kind, reason)
      const user = owner.name !== '' ? ` [${owner.name}]` : ''
      state.history.write('holding.taken', {
        name,
        by: session.who,
        value: `${kind} ${client}${user}`,
        reason,
        namespace,
      })
      closeKeeperIfEmpty(state.sessions, owner.session)
    }
    return { ok: true, value: { ended: holdings.length } }
  },
}

type Kind = RequestOf<'holding.forceRelease'>['kind']

/**
 * For each kind of forced release, a function that finds the holdings of a name. If a kind is missing, the code does
 * not compile.
 */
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
