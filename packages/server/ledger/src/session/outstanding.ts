import type { CommandName } from '@tranca/protocol'
import type { Core } from '../core.ts'
import type { ClientCommand } from '../entry.ts'
import type { Session } from '../graph.ts'
import { grantingOperations } from '../hardlock/duties.ts'
import { BLOCK_SIZE } from '../id-map.ts'
import { type Refusal, refuse } from '../result.ts'

/**
 * The commands with which a session keeps or finishes what it already has. A session that holds or waits for something
 * may send them even when the memory for requests is full.
 */
const finishingCommands: ReadonlySet<string> = new Set<CommandName>([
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

const licenseCommands: ReadonlySet<string> = new Set<CommandName>(['license.checkout', 'seat.acquire'])

/**
 * Checks whether the session may have one more stored answer or waiting request. Returns a refusal if a limit is
 * reached. That refusal is not stored as an answer.
 */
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
  const { op } = operation
  if (op === 'session.close' || op === 'session.renew' || op === 'seat.release' || op === 'lock.leaseRelease')
    return undefined
  if (finishingCommands.has(op) && session.owners.size > 0) return undefined
  // The memory for requests is full, so refuse new grants to a session without a connection, however few stored
  // answers it has. Such sessions never acknowledge answers, so many of them with a few answers each can fill the
  // memory.
  if (call !== undefined && (grantingOperations.has(op) || licenseCommands.has(op))) return full
  // The namespace's memory for requests is full, so the command is refused if the session has many stored answers and
  // waiting requests. Count the waiting requests only if the new command may wait too. They must not block a command
  // such as a release, which ends waits.
  const counted = 'waitMs' in operation ? outstanding : session.answers.size
  return counted < BLOCK_SIZE ? undefined : full
}
