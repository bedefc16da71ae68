import type { SessionCommand } from '../operation.ts'
import { READY } from '../result.ts'
import { checkUserGuards } from './guards.ts'

// The command `user.remove`, which deletes a user of the web pages. That person can then no longer sign in.

export const userRemove: SessionCommand<'user.remove'> = {
  look: ({ users }, _session, request) => checkUserGuards(users, request) ?? READY,
  take({ users, history }, session, { name }) {
    const removed = users.remove(name)
    if (removed) history.write('user.removed', { name, by: session.who })
    return { ok: true, value: { removed } }
  },
}
