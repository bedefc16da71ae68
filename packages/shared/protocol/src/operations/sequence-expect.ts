import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list, struct } from '../schema/containers.ts'
import { count, name } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { reason, scope, value } from './shapes.ts'

/**
 * Records the last used numbers of a sequence whose definition was lost in a restore. When a client defines the
 * sequence again, its counters continue after these numbers.
 */
export const sequenceExpect = operation({
  code: 173,
  name: 'sequence.expect',
  kind: 'command',
  role: 'admin',
  scope: 'namespace',
  doc: 'After a restore, records the last numbers of a sequence that the cluster does not have. The first draw brings the definition. If it asks for one of these counters and all numbers fit, the counters continue after them. Otherwise the sequence stays held.',
  fields: {
    name,
    floors: list(
      struct({ scope, value: documented(value, 'As on the document, with or without its prefix.') }),
      {
        min: 1,
        max: limits.numbersPerRequestMax,
      },
    ),
    reason,
  },
  result: { count: documented(count, 'How many were recorded: none, if the cluster was never restored.') },
  example: {
    name: 'cte',
    floors: [{ scope: { company: '01', branch: '0101' }, value: '000005' }],
    reason: 'restored from the backup',
  },
  exampleResult: { count: 1 },
})
