import { operation } from '../operation.ts'
import { list, struct } from '../schema/containers.ts'
import { count, name, word } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'
import { seen } from './seen.ts'
import { filingState, owner } from './shapes.ts'

/** Records the state of the declarations of number gaps to the tax authority, such as filed, accepted or rejected. */
export const sequenceFile = operation({
  code: 182,
  name: 'sequence.file',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Records the state of the declarations of gaps: for all of them or none. A gap is open, then `exported`, `filed`, and `accepted` or `rejected`. A rejected or accepted one can be `reopened`, for example because its document was sent after all. If the numbers turn out to be in use, they are `used`, and there is nothing to declare. A gap cannot be `exported` while its counter is held, or while a document has one of its numbers.',
  fields: {
    owner,
    name,
    gaps: documented(list(count, { min: 1, max: 1_000 }), 'The ids of gap records of the sequence.'),
    state: filingState,
    protocol: byDefault(word, '', 'The number that the authority gave to the declaration.'),
    code: byDefault(word, '', 'The code of a rejection.'),
    seen: seen(
      struct({ state: word, protocol: word }),
      'The state, or `open`, and the protocol that each of the gaps must still have.',
    ),
  },
  result: { count: documented(count, 'How many records were changed.') },
  example: { owner: 'fiscal', name: 'nf', gaps: [5_012], state: 'accepted', protocol: '135260000000001' },
  exampleResult: { count: 1 },
})
