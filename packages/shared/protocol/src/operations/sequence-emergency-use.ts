import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list } from '../schema/containers.ts'
import { boolean, name } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { scope, sequenceSpec, value } from './shapes.ts'

const values = list(value, { max: limits.emergencyNumbersMax })

/**
 * Lets a client report the sequence numbers that programs issued by themselves, in emergency mode, while the cluster
 * was unreachable.
 */
export const sequenceEmergencyUse = operation({
  code: 79,
  name: 'sequence.emergencyUse',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Reports the numbers that programs issued while no member answered. The counter goes on after the largest one, however far that is, and the numbers up to it become gap records in the state `used`. The same report again changes nothing.',
  fields: {
    name,
    scope,
    spec: optional(sequenceSpec, 'Definition for a sequence that does not exist yet.'),
    last: optional(value, 'The largest number that any program has issued.'),
    used: documented(values, 'Numbers that are on documents.'),
    unused: documented(values, 'Numbers that were rolled back. They become open gaps.'),
    isRecorded: byDefault(
      boolean,
      false,
      'The table `tranca_numbers` has the numbers, so no other document can have them.',
    ),
  },
  result: {
    twice: documented(
      values,
      'Those of `used` that the cluster had issued or declared as unused. Their records have the code `twice`.',
    ),
    isSettled: documented(
      boolean,
      'False: the sequence is unknown, or a number does not fit it. The counter then issues nothing until `sequence.set`.',
    ),
  },
  example: {
    name: 'nf',
    scope: { company: '01', branch: '0101' },
    last: '000104',
    used: ['000101', '000103'],
    unused: ['000102'],
  },
  exampleResult: { twice: [], isSettled: true },
})
