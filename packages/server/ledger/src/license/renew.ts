import type { SessionCommand } from '../operation.ts'
import { DONE } from '../result.ts'
import { type OwnGrant, ownGrant } from './own-grant.ts'

// `license.renew` restarts the idle timeout of a license grant.

export const licenseRenew: SessionCommand<'license.renew', OwnGrant> = {
  look: ({ licenses }, session, request) => ownGrant(licenses, session, request),

  take({ licenses }, _session, _request, { grant }) {
    licenses.grants.renew(grant)
    return DONE
  },
}
