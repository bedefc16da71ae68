import { limits } from '../limits.ts'
import { list, struct } from '../schema/containers.ts'
import { boolean, count, integer, name, text, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { product } from './license-shapes.ts'
import { namespace, value } from './shapes.ts'

// This file has the field schemas that several operations on sites share. A site is a secondary cluster that leases
// license units from the cluster with the contract.

export const siteName = documented(
  text({ min: 1, max: limits.installationIdMax, plain: true }),
  'Name of the site, as its license key has it. Upper and lower case are the same.',
)

export const siteCluster = documented(
  text({ min: 1, max: 128, plain: true }),
  'Which cluster the site is: `cluster` of its `site.units`. Units belong to one cluster, so that two with the same name never share one.',
)

const siteUnitCount = integer(0, limits.siteUnitsMax)
export const siteMin = documented(siteUnitCount, 'Units that the site has also while nobody uses them.')
export const siteMax = documented(
  siteUnitCount,
  'Units that it gets if its users need them; 0: none from now on.',
)

/**
 * The ordinal number, from 1, of one of the license units of a product that a site (a secondary cluster) has leased.
 */
export const siteUnit = documented(
  integer(1, limits.siteUnitsMax),
  "Which one of the product's units at this site.",
)

export const siteUnitList = list(struct({ product, unit: siteUnit }), { max: limits.siteUnitsMax })

/**
 * The result fields that say how many lent license units a site (a secondary cluster) still has, and until when, after
 * its share was changed or removed.
 */
export const stillLent = {
  lent: documented(count, 'Units that the site has now.'),
  untilMs: documented(
    count,
    'When the last of them ends at the latest, milliseconds since 1970; 0: it has none.',
  ),
}

export const siteProduct = struct({
  product,
  name: word,
  min: siteMin,
  max: siteMax,
  ...stillLent,
  used: count,
})

const counter = { namespace, name, company: word, branch: word }
const span = { from: value, to: value }

export const siteRanges = documented(
  list(struct({ ...counter, ...span }), { max: limits.siteRangesMax }),
  'The ranges that the site has got from the center.',
)

export const siteSequences = list(struct({ namespace, name }), { max: limits.siteRangesMax })

export const siteCounters = documented(
  list(
    struct({
      ...counter,
      last: value,
      spans: documented(
        list(struct(span), { max: limits.siteSpansMax }),
        'Numbers that it has issued, ascending.',
      ),
    }),
    { max: limits.siteCountersMax },
  ),
  "The site's counters of the divided sequences.",
)

export const siteConflict = struct({
  kind: documented(
    word,
    '`twice`: two places have issued these numbers. `outside`: the site has issued them, and they are in none of its ranges. `next`: the same, and the center would issue them next. `again`: it has issued them, and its counter went back. `unknownRange`: the center does not know this range of the site. `notFetched`: the site has not fetched this range.',
  ),
  site: word,
  other: documented(word, 'With `twice`: the other site; empty: the center.'),
  ...counter,
  ...span,
  hasRange: optional(boolean, 'The site has a range of this counter.'),
  range: optional(struct(span), 'A range that the center can give the site for this counter.'),
})

export const siteTermsFields = {
  leaseMs: documented(count, 'For how long the center lends units.'),
  products: documented(
    list(struct({ product, units: count }), { max: limits.siteProductsMax }),
    'How many units the site keeps renewing. Products that are not there: none.',
  ),
  ranges: siteRanges,
  sequences: documented(siteSequences, 'The sequences that the center shares with the site.'),
  conflicts: documented(
    list(siteConflict, { max: limits.siteConflictsMax }),
    'As the center has reported them.',
  ),
}
