import { operation } from '../operation.ts'
import { siteTermsFields } from './site-shapes.ts'

/**
 * Stores at a site (a secondary cluster) the result of its last contact with the center (the cluster that lends it
 * license units).
 */
export const siteTerms = operation({
  code: 158,
  name: 'site.terms',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'At a site: stores the result of the last contact with the center, so that `site.check` can tell when a renewal is missing.',
  fields: siteTermsFields,
  result: {},
  example: {
    leaseMs: 86_400_000,
    products: [{ product: 4_000, units: 5 }],
    ranges: [],
    sequences: [],
    conflicts: [],
  },
  exampleResult: {},
})
