import type { CommandName } from '@tranca/protocol'
import type { Core } from '../core.ts'
import type { ClientCommand } from '../entry.ts'
import type { Session } from '../graph.ts'
import { gives } from '../hardlock/duties.ts'
import { BLOCK_SIZE } from '../id-map.ts'
import { type Refusal, refuse } from '../result.ts'

/** With these, a session keeps or finishes what it has begun. */
const finishes: ReadonlySet<string> = new Set<CommandName>([
  'code.release',
  'code.releaseAll',
  'license.checkin',
  'license.renew',
  'lock.release',
  'owner.keep',
  'owner.release',
  'request.cancel',
  'semaphore.release',
  'sequence.confirm',
  'sequence.depart',
  'sequence.rollback',
])

/** Whether the session may have one more answer or wait. The refusal is not stored. */
export function checkOutstanding(
  { limits, namespaces }: Core,
  session: Session,
  { operation, call }: ClientCommand,
): Refusal | undefined {
  const outstanding = session.answers.size + session.waiting.size
  const max = limits.answersPerSessionMax
  if (outstanding >= max) return refuse('tooManyOutstanding', { max })
  const full = namespaces.check(session.namespace, 'requests')
  if (full === undefined) return undefined
  if (namespaces.isJudgedByLeader) {
    const { op } = operation
    if (op === 'session.close' || op === 'session.renew') return undefined
    if (finishes.has(op) && session.owners.size > 0) return undefined
    // Nobody acknowledges the answer to a call, so many sessions with a few answers each can fill the memory.
    if (call !== undefined && (gives.has(op) || op === 'license.checkout')) return full
  }
  // Whoever gives something back ends waits, so only many answers refuse that.
  const counted = 'waitMs' in operation ? outstanding : session.answers.size
  return counted < BLOCK_SIZE ? undefined : full
}
