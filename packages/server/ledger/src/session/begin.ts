import type { OpeningCommand } from '../operation.ts'
import { findOrOpen } from './open.ts'

// `session.begin` opens a session that belongs to no connection. Callers can send its commands through any HTTP
// gateway, each command with its own idempotency key (see `kept-answers.ts`).

export const sessionBegin: OpeningCommand<'session.begin'> = (state, operation) => {
  const found = findOrOpen(state, operation, true)
  if ('ok' in found) return found
  const value = { session: found.id, ttlMs: found.ttlMs }
  const { core } = state
  const { minLifeMs } = operation
  if (minLifeMs === undefined) return { ok: true, value }
  // Set the end of the session's minimum life only once, so that a retry of the request does not extend it.
  found.livesUntilMs ||= core.timeMs + minLifeMs
  core.rows.mark(found)
  return { ok: true, value: { ...value, minLifeMs: Math.max(0, found.livesUntilMs - core.timeMs) } }
}
