import type { RequestOf } from '@tranca/protocol'
import type { Owner, Session } from '../graph.ts'
import { nameKey } from '../names.ts'
import type { State } from '../state.ts'

type Asked = NonNullable<RequestOf<'session.get'>['held']>[number]

/** Returns the indexes of the items in `asked` (locks, codes, licenses and so on) that the session does not hold. */
export function notHeld(state: State, session: Session, asked: readonly Asked[]): number[] {
  const reservations = new Map<Owner, ReadonlySet<number>>()
  const isHeld = ({ kind, owner: ownerName, name, id }: Asked): boolean => {
    const owner = session.owners.get(ownerName)
    if (owner === undefined) return false
    const key = nameKey(session.namespace, name)
    switch (kind) {
      case 'lock': {
        const lock = state.locks.table.get(key)
        if (lock === undefined) return false
        if (id > 0) return state.locks.holdOfCall(lock, owner, id) !== undefined
        return lock.holdOf(owner) !== undefined || lock.hasHoldOfCall(owner)
      }
      case 'semaphore':
        return state.semaphores.table.get(key)?.holdOf(owner) !== undefined
      case 'code':
        return state.codes.table.get(key)?.owner === owner
      case 'license':
        return state.licenses.grants.table.get(id)?.owner === owner
      case 'reservation':
        if (!reservations.has(owner)) reservations.set(owner, reservationIds(owner))
        return reservations.get(owner)!.has(id)
    }
  }
  return asked.flatMap((one, at) => (isHeld(one) ? [] : [at]))
}

function reservationIds(owner: Owner): Set<number> {
  const ids = new Set<number>()
  for (let each = owner.firstHolding; each !== undefined; each = each.nextOfOwner) {
    if (each.kind === 'reservation') ids.add(each.order)
  }
  return ids
}
