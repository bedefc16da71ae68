import type { RequestOf } from '@tranca/protocol'
import { ADMIN_GUARDS_LEVEL } from '../levels.ts'
import { type Refusal, refuse } from '../result.ts'
import { changedMeanwhile, seenIn } from '../seen.ts'
import type { Users } from './users.ts'

/** Checks the fields `seen` and `keepsAdmin` of a request that changes or removes a user of the web pages. */
export function checkUserGuards(
  { core, table }: Users,
  request: RequestOf<'user.set' | 'user.remove'>,
): Refusal | undefined {
  const { name, keepsAdmin } = request
  const role = table.get(name)?.role
  const seen = seenIn(core, request)
  if (seen !== undefined && seen !== (role ?? 'none'))
    return changedMeanwhile('user', role === undefined ? { name, isGone: true } : { name, role })
  if (!keepsAdmin || core.level < ADMIN_GUARDS_LEVEL || role !== 'admin') return undefined
  if (request.op === 'user.set' && (request.role === 'admin' || request.replaces !== undefined))
    return undefined
  const hasOther = [...table.values()].some((user) => user.role === 'admin' && user.name !== name)
  return hasOther ? undefined : refuse('lastAdmin', { name })
}
