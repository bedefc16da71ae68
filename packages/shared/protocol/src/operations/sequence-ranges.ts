import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { count, name, oneOf, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { authorizedRangeFields, many, namespaceAsked, scope } from './shapes.ts'

const range = struct({
  ...authorizedRangeFields,
  state: documented(
    oneOf('coming', 'current', 'used', 'expired', 'atSite', 'offered'),
    '`coming`: not begun. `current`: the next number is in it. `used`: no number is left. `expired`: its last day is over. `atSite`: another cluster has it. `offered`: it belongs to a site that has not fetched it yet.',
  ),
  left: documented(count, 'Numbers that it can still give.'),
  runsOutOn: optional(
    word,
    'The day on which it will have no number left, if numbers are issued as fast as now.',
  ),
})

export const sequenceRanges = operation({
  code: 181,
  name: 'sequence.ranges',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'The authorized ranges of a counter: what is left of each, and when the current one will run out.',
  fields: { namespace: namespaceAsked, name, scope },
  result: { ranges: many(range) },
  example: { namespace: 'producao', name: 'factura', scope: { company: '01', branch: '' } },
  exampleResult: {
    ranges: [
      {
        prefix: 'SETP',
        from: '000001',
        to: '005000',
        validFrom: '2026-01-19',
        validUntil: '2028-01-19',
        attachment: 'resolution 18764000001',
        state: 'current',
        left: 1_200,
        runsOutOn: '2027-02-03',
      },
    ],
  },
})
