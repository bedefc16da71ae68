import { expect } from '@tranca/messages'
import { checkNames } from '../capacity/room.ts'
import { PERMITS_MAX } from '../limits.ts'
import { isName, NAME_EXPECTED, nameKey } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { invalid, READY, refuse } from '../result.ts'
import { isPermits } from './acquire.ts'
import type { PermitClaim } from './semaphore.ts'

// `semaphore.set` defines the total permits of a semaphore, which then exists even without holders. If the total is
// below the permits in use, no new permits are granted until enough are released. A waiting request that needs more
// than the new total is refused, because a change also applies to requests that began before it (invariant O22).

export const semaphoreSet: SessionCommand<'semaphore.set'> = {
  look({ semaphores }, session, { name, total }) {
    if (!isName(name)) return invalid('name', name, NAME_EXPECTED)
    if (!isPermits(total)) return invalid('total', total, expect('range', { min: 1, max: PERMITS_MAX }))
    const { core, table } = semaphores
    const isNew = !table.has(nameKey(session.namespace, name))
    return (isNew && checkNames(core, table, session.namespace, 'semaphores')) || READY
  },

  take({ semaphores, history }, session, { name, total }) {
    const { core, table, waiters } = semaphores
    const key = nameKey(session.namespace, name)
    const semaphore = table.get(key) ?? semaphores.create(key, total)
    if (!semaphore.explicit || semaphore.total !== total) {
      history.record('semaphore.set', session, { name, value: String(total), namespace: session.namespace })
    }
    semaphore.explicit = true
    semaphore.total = total
    core.rows.mark(semaphore)
    let claim = semaphore.firstClaim
    while (claim !== undefined) {
      const next = claim.next as PermitClaim | undefined
      if (claim.permits > total) {
        waiters.refuse(claim.waiter, refuse('permitsExceedTotal', { name, permits: claim.permits, total }))
      }
      claim = next
    }
    waiters.touch(semaphore)
    // Schedule a deadlock search for each holder. With the new total, a waiting request may need the permits of one
    // particular holder, where any of several holders was enough before.
    for (let hold = semaphore.firstHold; hold !== undefined; hold = hold.nextOfResource as typeof hold) {
      waiters.suspect(hold.owner)
    }
    return { ok: true, value: { total, used: semaphore.used } }
  },
}
