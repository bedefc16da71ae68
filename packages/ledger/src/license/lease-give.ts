import { ACTIVITY_LEVEL } from '../levels.ts'
import type { SessionCommand } from '../operation.ts'
import type { OwnGrant } from './own-grant.ts'
import { countsOf, ownLease } from './own-lease.ts'

// license.leaseGive: the holder may have given it back before.

export const licenseLeaseGive: SessionCommand<'license.leaseGive', OwnGrant> = {
  look: ({ licenses }, session, request) => ownLease(licenses, session, request),

  take({ core, licenses }, _session, { holder }, { grant }) {
    if (grant.taken!.delete(holder)) core.rows.mark(grant)
    if (core.level >= ACTIVITY_LEVEL) licenses.grants.renew(grant)
    return countsOf(grant)
  },
}
