import { RefusedError } from '../errors.ts'
import type { Link } from './link.ts'

/** Matches the versions before 0.6.0. Members of those ignore fields that this client relies on. */
const TOO_OLD = /^0\.[0-5]\./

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
