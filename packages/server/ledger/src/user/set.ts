import { expect } from '@tranca/messages'
import { ADMIN_GUARDS_LEVEL } from '../levels.ts'
import { normalizedUser } from '../license/spelling.ts'
import { USERS_MAX } from '../limits.ts'
import type { SessionCommand } from '../operation.ts'
import { invalid, READY } from '../result.ts'
import { checkUserGuards } from './guards.ts'

// The command `user.set`, which adds or changes a user of the web pages. The ledger stores the password hash, and never
// verifies a password. A verification takes tens of milliseconds by design, which is too long for applying a log entry.

export const userSet: SessionCommand<'user.set'> = {
  look({ users, core }, _session, request) {
    const { name, password, replaces } = request
    const refusal = checkUserGuards(users, request)
    if (refusal !== undefined) return refusal
    if (replaces !== undefined && users.table.get(name)?.password !== replaces) {
      return invalid('replaces', '', expect('presentPassword'))
    }
    if (users.table.has(name)) return READY
    if (password === '') return invalid('password', '', expect('firstPassword'))
    const folded = normalizedUser(name, false)
    const [other] = [...users.table.keys()].filter((one) => normalizedUser(one, false) === folded).sort()
    if (other !== undefined && core.level >= ADMIN_GUARDS_LEVEL)
      return invalid('name', name, expect('distinctName', { other }))
    return users.table.size < USERS_MAX
      ? READY
      : invalid('name', name, expect('peopleMax', { max: USERS_MAX }))
  },

  take({ users, history }, session, { name, role, password, replaces }) {
    if (replaces !== undefined) {
      // Keep the stored role when users change their own password, so that the request cannot undo a role change that
      // an administrator has just made.
      users.set(name, users.table.get(name)!.role, password)
      history.write('user.passwordChanged', { name, by: session.who })
      return { ok: true, value: { added: false } }
    }
    const added = !users.table.has(name)
    users.set(name, role, password)
    const isReset = !added && password !== ''
    history.write('user.set', { name, by: session.who, value: role, reason: isReset ? 'password' : '' })
    return { ok: true, value: { added } }
  },
}
