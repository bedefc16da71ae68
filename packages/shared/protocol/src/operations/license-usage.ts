import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { dictionary } from '../schema/free.ts'
import { count, oneOf, text, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { usageDays } from './license-shapes.ts'
import { after, cursor, installation, limit, many } from './shapes.ts'

/**
 * The maximum length of the product suffix in the key of a usage row: a slash and the product number, as in `01/4000`.
 */
const productSizeMax = 1 + String(limits.productMax).length

const usage = struct({
  key: documented(
    text({ max: limits.nameSizeMax + productSizeMax }),
    'Number of the product, user, company, or begin of the hour as an ISO instant. For `companyProduct`, the company, a slash and the number of the product: `01/4000`. For `feature`, the feature, a slash and the number of the product: `reports/4001`.',
  ),
  name: word,
  unitMs: documented(count, 'Units x milliseconds in use.'),
  checkouts: count,
  peak: count,
  peakConnections: count,
  denied: documented(count, 'Number of refused attempts.'),
  denials: documented(dictionary(count), 'Number of denials by cause.'),
  refusedUsers: optional(
    count,
    'Users who were refused, however often they tried. Requests without a user count as one. Absent: nobody.',
  ),
  refusedUsersByCause: optional(dictionary(count), 'The same for each cause.'),
})

/** Returns license usage, grouped by product, user, company, hour, feature, or company and product. */
export const licenseUsage = operation({
  code: 99,
  name: 'license.usage',
  kind: 'read',
  role: 'monitor',
  scope: 'public',
  doc: 'Usage by product, user, company, hour, company and product, or feature. It covers whole hours only.',
  fields: {
    fromMs: documented(
      count,
      'Wall clock, milliseconds since 1970. Includes hours that begin at this time or later.',
    ),
    toMs: documented(count, 'Includes hours that begin before this time.'),
    by: oneOf('product', 'user', 'company', 'hour', 'companyProduct', 'feature'),
    after,
    limit,
    part: optional(
      oneOf('counted', 'homologation'),
      '`counted`: production and development, or everything in a cluster that is only for homologation. `homologation`: the rest. Absent: both together.',
    ),
  },
  result: {
    rows: many(usage),
    next: optional(cursor),
    usageDays,
    installations: optional(many(installation), 'The types of installation that the rows cover.'),
    dataFromMs: optional(count, 'Begin of the oldest hour with data. Absent: there is none.'),
  },
  example: { fromMs: 1_795_219_200_000, toMs: 1_795_305_600_000, by: 'product' },
  exampleResult: {
    rows: [
      {
        key: '4000',
        name: 'Full',
        unitMs: 864_000_000,
        checkouts: 120,
        peak: 48,
        peakConnections: 60,
        denied: 3,
        denials: { exhausted: 2, overMax: 1 },
      },
    ],
    usageDays: 30,
  },
})
