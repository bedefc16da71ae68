import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list, struct } from '../schema/containers.ts'
import { boolean, count, name } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'
import { settledScope, value } from './shapes.ts'

/** Lets a client report that it has found documents with numbers that the cluster had recorded as lost. */
export const sequenceDocumented = operation({
  code: 171,
  name: 'sequence.documented',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Reports that a comparison has found these numbers on documents. Those that a table `tranca_numbers` lacks no longer count as missing.',
  fields: {
    name,
    scope: settledScope,
    ranges: list(struct({ from: value, to: value }), { min: 1, max: limits.numbersPerRequestMax }),
    repair: byDefault(
      boolean,
      false,
      'Also takes them out of the gap records of `sequence.declareLost` that are open, rejected or reopened. They are confirmed again, or `used` if the record has a protocol of the authority. In other open records they become `used`.',
    ),
  },
  result: { count: documented(count, 'How many numbers were missing, or were taken out of a gap.') },
  example: {
    name: 'nf',
    scope: { company: '01', branch: '0101', period: '2026' },
    ranges: [{ from: '000101', to: '000135' }],
  },
  exampleResult: { count: 35 },
})
