import { operation } from '../operation.ts'
import { boolean, name } from '../schema/scalars.ts'
import { byDefault, optional } from '../schema/schema.ts'
import { owner, reason, scope, sequenceSpec, value } from './shapes.ts'

/** Advances a counter past a value that is already in use, so that the next number is larger than that value. */
export const sequenceEnsureAtLeast = operation({
  code: 69,
  name: 'sequence.ensureAtLeast',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Makes sure that the next number is larger than the value. The skipped numbers become one gap record. If the value is free or was never issued, the free numbers up to it become gap records too, and reserved ones are set aside if they are given back.',
  fields: {
    owner,
    name,
    scope,
    value,
    spec: optional(sequenceSpec, 'Definition for a sequence that does not exist yet.'),
    reason: byDefault(reason, ''),
  },
  result: { value, moved: boolean },
  example: {
    owner: 'u1',
    name: 'nf',
    scope: { company: '01', branch: '0101' },
    value: '000500',
    reason: 'imported from the old system',
  },
  exampleResult: { value: '000500', moved: true },
})
