import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { oneOf, text } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'
import { grant } from './license-shapes.ts'

/** Sends a text message to the application of a user who holds a license unit. */
export const licenseMessage = operation({
  code: 204,
  name: 'license.message',
  kind: 'command',
  role: 'keyUser',
  scope: 'namespace',
  doc: 'Sends a message to the user of a grant. Their application gets it as an event of the same name, and shows it.',
  fields: {
    grant,
    kind: byDefault(
      oneOf('message', 'asked'),
      'message',
      '`asked`: somebody who was refused asks whether this user still needs the unit. The event is `license.asked`.',
    ),
    text: documented(text({ min: 1, max: limits.reasonSizeMax }), 'What the user reads.'),
  },
  result: {},
  example: { grant: 812, text: 'We close the month at 18:00: please save your work.' },
  exampleResult: {},
})
