import { operation } from '../operation.ts'
import { boolean, name, word } from '../schema/scalars.ts'
import { optional } from '../schema/schema.ts'
import { sequenceSpec } from './shapes.ts'

/** Defines a sequence. For an existing sequence, updates the settings that may change later, such as the prefix. */
export const sequenceDefine = operation({
  code: 64,
  name: 'sequence.define',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Defines a sequence. To send the same definition again is not an error. The prefix, the life of reservations and the warning can change later.',
  fields: { name, spec: sequenceSpec },
  result: {
    created: boolean,
    sharedPrefix: optional(
      word,
      'The prefix has changed, and numbers of two periods may be printed with this one. Then they have the same text.',
    ),
  },
  example: {
    name: 'nf',
    spec: { kind: 'gapless', digits: 'decimal', width: 9, prefix: 'A', start: '000000001', reset: 'year' },
  },
  exampleResult: { created: true },
})
