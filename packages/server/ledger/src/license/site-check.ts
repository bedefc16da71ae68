import type { Read } from '../operation.ts'
import { CONTACT_GRACE_MS, leaseTroubles } from './site-leases.ts'
import { issuedAtSite, openConflicts, unfetchedRanges } from './site-numbers.ts'
import { sitesOf } from './tenants.ts'

// `site.check` reports problems with leased license units, and conflicts of document numbers, between a customer's
// clusters. It works on the central cluster and on a site (a cluster that leases units from the central one).

export const siteCheck: Read<'site.check'> = (state, { own }, _namespace, wallMs, mayUse) => {
  const { core, licenses, sequences } = state
  const sites = sitesOf(state, mayUse)
  const { terms } = licenses.delegated
  const isSite = licenses.validity.key?.delegation !== undefined
  const conflicts = [
    ...((isSite && terms?.conflicts) || []),
    ...licenses.sites.list().flatMap((site) => {
      const isSilent = site.cluster !== '' && wallMs - site.contactMs > CONTACT_GRACE_MS
      return [...openConflicts(sequences, site), ...(isSilent ? unfetchedRanges(sequences, site) : [])]
    }),
  ]
  const { listMax } = core.limits
  return {
    ok: true,
    value: {
      leases: leaseTroubles(licenses, wallMs, sites).slice(0, listMax),
      conflicts: conflicts.slice(0, listMax),
      ...(own === true && terms !== undefined && { terms, counters: issuedAtSite(sequences, terms) }),
    },
  }
}
