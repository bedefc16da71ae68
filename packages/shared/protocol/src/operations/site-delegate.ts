import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { count } from '../schema/scalars.ts'
import { product } from './license-shapes.ts'
import { seen } from './seen.ts'
import { siteMax, siteMin, siteName, stillLent } from './site-shapes.ts'

/**
 * Sets how many license units of a product a site (a secondary cluster) may get. The request goes to the center, the
 * cluster with the license contract.
 */
export const siteDelegate = operation({
  code: 153,
  name: 'site.delegate',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'At the center: how many units of a product a site may have. The site fetches them. If it has more than that, it returns units when their users leave, at the latest when their time is over.',
  fields: {
    site: siteName,
    product,
    min: siteMin,
    max: siteMax,
    seen: seen(struct({ min: count, max: count }), 'The limits that are replaced. They must still be these.'),
  },
  result: stillLent,
  example: { site: 'curitiba', product: 4_000, min: 5, max: 20 },
  exampleResult: { lent: 0, untilMs: 0 },
})
