import { expect } from '@tranca/messages'
import { PERMITS_MAX } from '../limits.ts'
import { nameKey } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { type Found, invalid, refuse } from '../result.ts'
import { refusalHolders } from '../shown.ts'
import { isPermits } from './acquire.ts'
import type { PermitHold } from './semaphore.ts'

// `semaphore.release` releases permits of a semaphore. It is refused if the owner holds fewer permits than it wants to
// release.

interface Looked extends Found {
  readonly hold: PermitHold
}

export const semaphoreRelease: SessionCommand<'semaphore.release', Looked> = {
  look({ semaphores }, session, { owner: ownerName, name, permits }) {
    if (!isPermits(permits)) return invalid('permits', permits, expect('range', { min: 1, max: PERMITS_MAX }))
    const semaphore = semaphores.table.get(nameKey(session.namespace, name))
    const owner = session.owners.get(ownerName)
    const hold = owner === undefined ? undefined : semaphore?.holdOf(owner)
    if (hold !== undefined && hold.permits >= permits) return { ok: true, hold }
    return refuse('notHolder', { name, ...refusalHolders(semaphore, semaphores.core) })
  },

  take({ semaphores }, _session, { permits }, { hold }) {
    semaphores.giveBack(hold, permits)
    return { ok: true, value: { held: hold.permits } }
  },
}
