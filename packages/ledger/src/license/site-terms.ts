import type { SessionCommand } from '../operation.ts'
import { DONE, READY } from '../result.ts'

// site.terms, at a site.

export const siteTerms: SessionCommand<'site.terms'> = {
  look: () => READY,
  take({ licenses: { delegated }, core }, _session, { leaseMs, products, ranges, sequences, conflicts }) {
    delegated.terms = { leaseMs, products, ranges, sequences, conflicts }
    core.rows.mark(delegated)
    return DONE
  },
}
