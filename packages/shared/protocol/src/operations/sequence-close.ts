import { operation } from '../operation.ts'
import { boolean, count } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'
import { removalFields } from './removal-shapes.ts'
import { wallMs } from './shapes.ts'

/** Closes sequences or periods, so that they issue no more numbers. This is the first step of removing them. */
export const sequenceClose = operation({
  code: 168,
  name: 'sequence.close',
  kind: 'command',
  role: 'admin',
  scope: 'namespace',
  doc: 'From now on, these names or periods issue no numbers: draws and jumps are refused with `sequenceRemoved` or `periodClosed`. Open numbers and gaps can still be settled. A closed period never opens again, so read `sequence.removal` first.',
  fields: {
    ...removalFields,
    reuse: byDefault(
      boolean,
      false,
      'Allows a removed name again. `name` is the `pattern` of the refusal. Removed counters then begin at their start.',
    ),
  },
  result: { revision: documented(count, 'For `sequence.remove`.'), closedMs: wallMs },
  example: { name: 'nf', before: '2020' },
  exampleResult: { revision: 5_120, closedMs: 1_795_262_400_000 },
})
