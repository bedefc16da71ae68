import type { SessionCommand } from '../operation.ts'
import type { OwnGrant } from './own-grant.ts'
import { countsOf, ownLease } from './own-lease.ts'

// `license.leaseGive` returns one holder's unit to the lease (a block of units that a program distributes itself). It
// also succeeds if the holder has already returned the unit.

export const licenseLeaseGive: SessionCommand<'license.leaseGive', OwnGrant> = {
  look: ({ licenses }, session, request) => ownLease(licenses, session, request),

  take({ core, licenses }, _session, { holder }, { grant }) {
    if (grant.taken!.delete(holder)) core.rows.mark(grant)
    licenses.grants.renew(grant)
    return countsOf(grant)
  },
}
