import { RefusedError } from '../errors.ts'
import { type AnyRequest, commandIn } from '../operations.ts'
import type { Link } from './link.ts'

/** Matches the versions before 0.6.0. Members of those ignore fields that this client relies on. */
const TOO_OLD = /^0\.[0-5]\./

const ofUserLeases: ReadonlySet<string> = new Set([
  'lock.leaseAcquire',
  'lock.leaseTakeOver',
  'lock.leaseRelease',
])

/**
 * Returns the refusal for `operation` if the member on this connection is too old for this client. It is a refusal and
 * not a broken connection, so that calls fail at once, and no emergency begins.
 */
export function refusalOfOldMember(link: Link | undefined, operation: string): RefusedError | undefined {
  const version = link?.welcome?.software
  if (version === undefined || !TOO_OLD.test(version)) return undefined
  const hint = ': the member is older than 0.6.0: upgrade the members first'
  return new RefusedError(operation, 'levelTooLow', { address: link!.address, version }, hint)
}

/**
 * Throws if a request has a lock that is a holder of its own, that names enclosing locks, or a user's lease. Call it for a member that has
 * not announced the feature `calls`. That member would ignore these fields, and let a second call into the lock.
 */
export function refuseLockCalls(request: AnyRequest): void {
  const command = commandIn(request)
  const parts = command.op === 'bundle' && Array.isArray(command.parts) ? command.parts : [command]
  const isCall = (part: { op: string; call?: unknown; proofs?: unknown; hints?: unknown; lease?: unknown }) =>
    part?.op === 'lock.acquire' && (part.call ?? part.proofs ?? part.hints ?? part.lease) !== undefined
  if (parts.some(isCall) || ofUserLeases.has(command.op))
    throw new RefusedError(command.op, 'levelTooLow', { needs: 10, level: 9 })
}
