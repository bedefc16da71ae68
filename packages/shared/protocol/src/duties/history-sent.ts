import { duty } from '../operation.ts'
import { count, word } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'

/**
 * The Raft log command that records which lines of the history (audit trail) were sent to the external log server, or
 * failed to be sent. The next leader continues the export from that position.
 */
export const historySent = duty({
  code: 256,
  name: 'history.sent',
  doc: 'The target of the history has taken these lines, or has failed to.',
  fields: {
    setting: documented(count, 'Id of the line that set the target.'),
    first: count,
    last: count,
    failure: byDefault(word, '', 'Why they were not taken.'),
  },
  result: {},
  example: { setting: 18, first: 1, last: 18 },
  exampleResult: {},
})
