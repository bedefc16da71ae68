import { operation } from '../operation.ts'
import { boolean, count } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'
import { siteUnitList } from './site-shapes.ts'

/**
 * Makes a site (a secondary cluster) give up lent license units that it does not need, so that they can return to the
 * center (the cluster with the contract).
 */
export const siteGiveBack = operation({
  code: 157,
  name: 'site.giveBack',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'At a site: gives up units that the center has lent. From now on nobody can use them here, so `site.report` may free them at the center. Units in use stay.',
  fields: {
    units: siteUnitList,
    all: byDefault(
      boolean,
      false,
      'All units, also those in use: the site came back from an old copy, and others may use them now.',
    ),
    returns: byDefault(count, 0, 'With `all`: as the center said with `siteOlder`.'),
    calendarMs: byDefault(count, 0, 'With `all`: as the center said. Units that it gave before are refused.'),
  },
  result: { count: documented(count, 'How many were given up.') },
  example: { units: [{ product: 4_000, unit: 6 }] },
  exampleResult: { count: 1 },
})
