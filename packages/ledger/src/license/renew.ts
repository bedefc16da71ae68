import { SHORTAGE_LEVEL } from '../levels.ts'
import type { SessionCommand } from '../operation.ts'
import { DONE } from '../result.ts'
import { type OwnGrant, ownGrant } from './own-grant.ts'

// license.renew: the idle time begins again.

export const licenseRenew: SessionCommand<'license.renew', OwnGrant> = {
  look: ({ licenses }, session, request) => ownGrant(licenses, session, request),

  take({ licenses, core }, _session, _request, { grant }) {
    const idleMs = licenses.grants.idleOf(grant)
    if (idleMs > 0) licenses.grants.armIdle(grant, core.timeMs + idleMs)
    if (core.level >= SHORTAGE_LEVEL) {
      grant.renewedMs = core.wallMs
      core.rows.mark(grant)
    }
    return DONE
  },
}
