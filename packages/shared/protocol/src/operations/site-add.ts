import { operation } from '../operation.ts'
import { boolean } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'
import { siteName } from './site-shapes.ts'

/**
 * Registers a site (another cluster of the customer) at the center (the cluster with the license contract), so that the
 * site may get license units.
 */
export const siteAdd = operation({
  code: 152,
  name: 'site.add',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'At the center: a cluster of the customer at another place may get units of this contract. The first cluster that reports with the name is the site.',
  fields: {
    site: siteName,
    replace: byDefault(
      boolean,
      false,
      'The cluster of the site is gone, and the next one that reports takes its place. What the old one has counts until its time is over.',
    ),
  },
  result: { added: documented(boolean, 'False: the site was there.') },
  example: { site: 'curitiba' },
  exampleResult: { added: true },
})
