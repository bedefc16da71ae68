import type { SessionCommand } from '../operation.ts'
import { DONE, READY } from '../result.ts'

// `site.terms` runs on a site (a cluster that leases license units). It stores the results of the latest contact with
// the central cluster, such as the wanted units, number ranges and conflicts.

export const siteTerms: SessionCommand<'site.terms'> = {
  look: () => READY,
  take({ licenses: { delegated }, core }, _session, { leaseMs, products, ranges, sequences, conflicts }) {
    delegated.terms = { leaseMs, products, ranges, sequences, conflicts }
    core.rows.mark(delegated)
    return DONE
  },
}
