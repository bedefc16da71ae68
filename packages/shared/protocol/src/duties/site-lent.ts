import { limits } from '../limits.ts'
import { duty } from '../operation.ts'
import { product } from '../operations/license-shapes.ts'
import { list, struct } from '../schema/containers.ts'
import { count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

/**
 * The Raft log command with which a site (a secondary cluster of the customer) records the license units that the
 * center (the cluster with the contract) has lent to it.
 */
export const siteLent = duty({
  code: 228,
  name: 'site.lent',
  doc: 'Another cluster of the customer has lent units to this one. They add to those of the key until their time is over.',
  fields: {
    units: list(
      struct({
        product,
        unit: documented(count, 'Which one of the units that the product has at this site.'),
        issuedMs: documented(count, 'When it was lent, by the calendar of the center.'),
        leftMs: documented(count, 'For how long it is lent from now on.'),
      }),
      { max: limits.siteUnitsMax },
    ),
  },
  result: { count: documented(count, 'How many of them are news.') },
  example: { units: [{ product: 4_000, unit: 1, issuedMs: 1_795_262_400_000, leftMs: 86_100_000 }] },
  exampleResult: { count: 1 },
})
