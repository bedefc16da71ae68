import { operation } from '../operation.ts'
import { siteName, stillLent } from './site-shapes.ts'

/**
 * Removes a site (a secondary cluster) at the center (the cluster with the license contract), so that the site gets no
 * more license units.
 */
export const siteRemove = operation({
  code: 154,
  name: 'site.remove',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'At the center: a site gets no more units. What it has counts until its time is over.',
  fields: { site: siteName },
  result: stillLent,
  example: { site: 'curitiba' },
  exampleResult: { lent: 3, untilMs: 1_795_348_800_000 },
})
