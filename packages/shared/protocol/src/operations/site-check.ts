import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { boolean, count, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { product } from './license-shapes.ts'
import { many } from './shapes.ts'
import { siteConflict, siteCounters, siteTermsFields } from './site-shapes.ts'

const lease = struct({
  kind: documented(
    word,
    '`late`: a renewal was missed. `ended`: the lease is over. `loans`: loans last longer than the lease. `named`: more users are named than the site has units.',
  ),
  site: word,
  isOwn: documented(boolean, 'This cluster is the site. False: it is its center.'),
  product,
  name: word,
  endMs: documented(count, 'When the lease ends, by the wall clock; 0: it has ended.'),
  count: documented(count, 'With `loans` and `named`: how many are too many.'),
})

/**
 * Reports the problems between the center (the cluster with the license contract) and its sites (secondary clusters),
 * such as a late renewal of lent units, or numbers that two clusters have issued.
 */
export const siteCheck = operation({
  code: 159,
  name: 'site.check',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'What is wrong with the leases and the divided sequences, at a center and at a site.',
  fields: { own: optional(boolean, 'At a site: also answer `terms` and `counters`.') },
  result: {
    leases: many(lease),
    conflicts: many(siteConflict),
    terms: optional(struct(siteTermsFields), 'As `site.terms` has stored them.'),
    counters: optional(siteCounters),
  },
  example: {},
  exampleResult: {
    leases: [
      {
        kind: 'late',
        site: 'curitiba',
        isOwn: false,
        product: 4_000,
        name: 'Full',
        endMs: 1_795_348_800_000,
        count: 0,
      },
    ],
    conflicts: [],
  },
})
