import { operation } from '../operation.ts'
import { name } from '../schema/scalars.ts'
import { optional } from '../schema/schema.ts'
import { owner, reason, scope, value } from './shapes.ts'

/** Undoes the last jump of a counter: a skip of numbers by `sequence.ensureAtLeast` or `sequence.set`. */
export const sequenceUndo = operation({
  code: 179,
  name: 'sequence.undo',
  kind: 'command',
  role: 'admin',
  scope: 'namespace',
  doc: 'Takes the last jump (`ensureAtLeast` or `set`) of a counter back. This is possible as long as no number after the jump was issued. The history of the cluster keeps the jump and the reason.',
  fields: { owner, name, scope, reason },
  result: { last: optional(value, 'The largest number issued before the jump. Absent: there was none.') },
  example: {
    owner: 'admin',
    name: 'nf',
    scope: { company: '01', branch: '0101' },
    reason: 'a test value in the table',
  },
  exampleResult: { last: '000412' },
})
