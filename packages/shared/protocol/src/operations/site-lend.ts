import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list } from '../schema/containers.ts'
import { count, text } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

/**
 * Delivers to a site (a secondary cluster) the signed tokens of the license units that the center (the cluster with the
 * contract) has lent to it.
 */
export const siteLend = operation({
  code: 150,
  name: 'site.lend',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  doc: 'Brings units that the center has lent to this site: borrow tokens of users `site:NAME/1`, `site:NAME/2` and so on. The license key of the site names the center that may sign them.',
  fields: {
    tokens: list(text({ max: limits.siteTokenSizeMax }), { max: limits.siteUnitsMax }),
    ageMs: documented(count, 'Time since the center was asked for them: their duration counts from there.'),
  },
  result: { count: documented(count, 'How many of them are news.') },
  example: { tokens: ['{ "body": {}, "signature": "", "keyId": "" }'], ageMs: 40 },
  exampleResult: { count: 1 },
})
