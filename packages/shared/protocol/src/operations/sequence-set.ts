import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { boolean, name, word } from '../schema/scalars.ts'
import { byDefault, optional } from '../schema/schema.ts'
import { seen } from './seen.ts'
import { owner, reason, scope, sequenceSpec, value } from './shapes.ts'

/** Lets an administrator advance a counter, so that it continues after the given value. */
export const sequenceSet = operation({
  code: 70,
  name: 'sequence.set',
  kind: 'command',
  role: 'admin',
  scope: 'namespace',
  doc: 'Does the same as `ensureAtLeast` for an administrator, but refuses a smaller value that is not free with `backwards`. A counter that a restore holds continues after the value, which must not be below a number that was found in a database.',
  fields: {
    owner,
    name,
    scope,
    value,
    spec: optional(sequenceSpec, 'Definition for a sequence that does not exist yet.'),
    reason: byDefault(reason, ''),
    seen: seen(
      struct({ last: word, isHeld: boolean }),
      'The last number, or an empty text, and whether the counter is held. The counter may only have moved forward.',
    ),
  },
  result: { value },
  example: {
    owner: 'admin',
    name: 'nf',
    scope: { company: '01', branch: '0101' },
    value: '000900',
    reason: 'series opened by hand',
  },
  exampleResult: { value: '000900' },
})
