import type { Ledger, Result } from '@tranca/ledger'
import type { ReadRequest } from '@tranca/protocol'
import type { Access } from '../security/access.ts'
import { boundKey } from '../security/session-key.ts'
import type { Connection } from './connection.ts'
import { withConfiguration } from './credential-list.ts'

interface Sources {
  readonly ledger: Pick<Ledger, 'query' | 'sessions'>
  readonly access: Access
  readonly wallMs: number
}

/** Executes a client's read on the ledger, within that client's rights, and returns the result. */
export function readFor(
  connection: Connection,
  request: ReadRequest,
  { access, ledger, wallMs }: Sources,
): Result {
  const principal = connection.principal!
  if (
    request.op === 'request.get' &&
    ledger.sessions.opensSession(request.session, boundKey(request.key, principal)) === false
  )
    return { ok: false, cause: 'badKey', detail: {} }
  const result: Result = ledger.query(request, connection, wallMs, connection.restriction?.mayUse)
  return result.ok && request.op === 'credential.list' ? withConfiguration(result, access) : result
}
