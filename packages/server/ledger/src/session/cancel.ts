import type { SessionCommand } from '../operation.ts'
import { READY, refuse } from '../result.ts'

// `request.cancel` ends a waiting request. That request gets the refusal `canceled`, and is removed from all queues
// (invariant O7).

export const requestCancel: SessionCommand<'request.cancel'> = {
  look: () => READY,

  take({ waiters }, session, { request }) {
    const waiter = session.waiting.get(request)
    if (waiter !== undefined) waiters.refuse(waiter, refuse('canceled'))
    return { ok: true, value: { canceled: waiter !== undefined } }
  },
}
