import type { Duty } from '../operation.ts'
import { DONE } from '../result.ts'
import { endByAdministrator } from '../session/end.ts'
import { hexOf } from '../session/open.ts'
import { withEntry } from './client.ts'

/**
 * Records the certificate or token that a client has presented, if there is space, and links it to the client's
 * session. This never lifts a revocation: the leader may have accepted the client just before the revocation was
 * applied, and the session is then ended.
 */
export const credentialSeen: Duty<'credential.seen'> = (state, request) => {
  const { core, credentials, sessions } = state
  const { keyId, name, serial, sessionKey } = request
  if (credentials.fits(name) && !credentials.has(name, request)) {
    const issuer = request.issuer ?? ''
    const row = withEntry(credentials.get(name), { ...request, issuer, atMs: core.wallMs })
    if (typeof row !== 'number') credentials.set(name, row)
  }
  const session = sessionKey ? sessions.byKey.get(hexOf(sessionKey)) : sessions.table.get(request.session)
  if (session === undefined) return DONE
  if (credentials.isRefused(name, request)) endByAdministrator(state, session, 'revoked')
  else {
    session.credential = { name, serial, keyId }
    core.rows.mark(session)
  }
  return DONE
}
