import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list, struct } from '../schema/containers.ts'
import { count, integer, name, word } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { product } from './license-shapes.ts'
import { authorizedRangeFields, namespace, sequenceSpec } from './shapes.ts'
import {
  siteCluster,
  siteConflict,
  siteCounters,
  siteMax,
  siteMin,
  siteName,
  siteRanges,
  siteSequences,
  siteUnit,
} from './site-shapes.ts'

const { site: _site, ...rangeFields } = authorizedRangeFields

/**
 * Lets a site (a secondary cluster) report its license use to the center (the cluster with the contract). The response
 * says how many units the site may have.
 */
export const siteReport = operation({
  code: 155,
  name: 'site.report',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'A site reports to the center which units it uses and gives back. The answer says how many it may have.',
  fields: {
    site: siteName,
    cluster: siteCluster,
    returns: documented(
      count,
      'How often the site has given units back. Fewer than the center knows: the site came back from an old copy, and may have units that others use now (`siteOlder`).',
    ),
    used: list(struct({ product, units: count }), { max: limits.siteProductsMax }),
    returned: documented(
      list(
        struct({
          product,
          unit: siteUnit,
          issuedMs: documented(count, 'When the center gave it, by its own calendar.'),
        }),
        { max: limits.siteUnitsMax },
      ),
      'Units that nobody can use at the site any more. They are free at the center at once.',
    ),
    leaseMs: optional(count, 'For how long the site asks for units.'),
    issued: optional(
      struct({ ranges: siteRanges, counters: siteCounters }),
      'Asks the center to compare these numbers with its own.',
    ),
  },
  result: {
    shares: documented(
      list(
        struct({
          product,
          min: siteMin,
          max: siteMax,
          units: documented(
            list(integer(0, limits.siteUnitsMax), { max: limits.siteUnitsMax }),
            'Which units the center counts for this cluster. What the site has besides must be fetched again.',
          ),
        }),
        { max: limits.siteProductsMax },
      ),
      'What the site may have. Products that are not there: nothing.',
    ),
    numbers: byDefault(
      list(
        struct({
          namespace,
          name,
          scope: struct({ company: word, branch: word }),
          spec: documented(sequenceSpec, 'That of the center.'),
          ...rangeFields,
        }),
        { max: limits.siteRangesMax },
      ),
      [],
      'Ranges of sequences that belong to the site. They belong to it permanently: see `sequence.authorize`.',
    ),
    conflicts: optional(list(siteConflict, { max: limits.siteConflictsMax }), 'The answer to `issued`.'),
    sequences: optional(
      siteSequences,
      'Without `issued`: the sequences of which this site or an earlier cluster of it has a range.',
    ),
  },
  example: {
    site: 'curitiba',
    cluster: '1-9f3c',
    returns: 2,
    used: [{ product: 4_000, units: 4 }],
    returned: [{ product: 4_000, unit: 6, issuedMs: 1_795_262_400_000 }],
  },
  exampleResult: {
    shares: [{ product: 4_000, min: 5, max: 20, units: [1, 2, 3, 4, 5] }],
    numbers: [
      {
        namespace: 'producao',
        name: 'nf',
        scope: { company: '01', branch: '' },
        spec: { kind: 'gapless', digits: 'decimal', width: 9, start: '000000001' },
        from: '500000001',
        to: '600000000',
        validFrom: '0000-01-01',
        validUntil: '9999-12-31',
      },
    ],
  },
})
