import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { boolean } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { many, wallMs } from './shapes.ts'
import { siteName, siteProduct } from './site-shapes.ts'

/**
 * Lists the sites (secondary clusters) and the license units that each one has. The request goes to the center, the
 * cluster with the license contract.
 */
export const siteList = operation({
  code: 156,
  name: 'site.list',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'At the center: the sites, what they may have, what they have, and what they use.',
  fields: {},
  result: {
    sites: many(
      struct({
        site: siteName,
        joined: documented(boolean, 'False: no cluster has reported with this name yet.'),
        contactMs: documented(wallMs, 'When the site reported last; 0: never.'),
        products: many(siteProduct),
      }),
    ),
  },
  example: {},
  exampleResult: {
    sites: [
      {
        site: 'curitiba',
        joined: true,
        contactMs: 1_795_262_400_000,
        products: [
          { product: 4_000, name: 'Full', min: 5, max: 20, lent: 5, untilMs: 1_795_348_800_000, used: 4 },
        ],
      },
    ],
  },
})
