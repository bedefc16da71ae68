import { nameKey } from '../names.ts'
import type { SessionCommand } from '../operation.ts'
import { READY } from '../result.ts'

// `semaphore.delete` removes the explicit definition of a semaphore. The semaphore is then deleted as soon as it has no
// holder and no waiting request.

export const semaphoreDelete: SessionCommand<'semaphore.delete'> = {
  look: () => READY,

  take({ semaphores, history }, session, { name }) {
    const semaphore = semaphores.table.get(nameKey(session.namespace, name))
    const deleted = semaphore?.explicit === true
    if (semaphore !== undefined && deleted) {
      semaphore.explicit = false
      semaphores.core.rows.mark(semaphore)
      semaphore.vanishIfIdle()
      history.record('semaphore.deleted', session, { name, namespace: session.namespace })
    }
    return { ok: true, value: { deleted } }
  },
}
