import type { SessionCommand } from '../operation.ts'
import { refuse } from '../result.ts'
import type { OwnGrant } from './own-grant.ts'
import { countsOf, ownLease } from './own-lease.ts'

// `license.leaseTake` gives one unit of a lease (a block of units that a program distributes itself) to a holder. A
// repeated request for the same holder takes no second unit.

export const licenseLeaseTake: SessionCommand<'license.leaseTake', OwnGrant> = {
  look({ licenses }, session, request) {
    const found = ownLease(licenses, session, request)
    if (!found.ok) return found
    const { order, units, taken } = found.grant
    if (taken!.has(request.holder) || taken!.size < units) return found
    return refuse('exhausted', { cause: 'exhausted', grant: order, taken: taken!.size, units })
  },

  take({ core, licenses }, _session, { holder }, { grant }) {
    const taken = grant.taken!
    if (!taken.has(holder)) {
      taken.add(holder)
      core.rows.mark(grant)
    }
    licenses.grants.renew(grant)
    return countsOf(grant)
  },
}
