import { operation } from '../operation.ts'
import { boolean, count, name } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { owner, reason, settledScope, value } from './shapes.ts'

/** Declares confirmed numbers as a gap in the sequence, because their documents were lost. */
export const sequenceDeclareLost = operation({
  code: 174,
  name: 'sequence.declareLost',
  kind: 'command',
  role: 'admin',
  scope: 'namespace',
  doc: 'Records numbers whose documents are lost as a declared gap, although they are confirmed. It also takes free numbers, and doubts that are held because their database went back. Numbers with a gap record stay as they are. The reason has 15 to 255 characters.',
  fields: {
    owner,
    name,
    scope: settledScope,
    from: value,
    to: value,
    reason,
    replace: optional(
      boolean,
      'Also takes the numbers of open `lost` records, and of records in the state `used`.',
    ),
  },
  result: { count: documented(count, 'How many numbers had no gap record before.') },
  example: {
    owner: 'fiscal',
    name: 'nf',
    scope: { company: '01', branch: '0101', period: '2026' },
    from: '000101',
    to: '000103',
    reason: 'lost in a failover of the database',
  },
  exampleResult: { count: 3 },
})
