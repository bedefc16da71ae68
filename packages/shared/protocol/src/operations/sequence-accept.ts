import { operation } from '../operation.ts'
import { boolean, count, word } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { owner, reason } from './shapes.ts'

/**
 * Unblocks sequences that a restore of the cluster has put on hold. Their counters continue from the restored values.
 */
export const sequenceAccept = operation({
  code: 72,
  name: 'sequence.accept',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'After a restore, lets held counters continue from their restored value. Use it only if no number was lost.',
  fields: {
    owner,
    name: byDefault(
      documented(word, 'Empty: all sequences of the namespace, also those that do not exist yet.'),
      '',
    ),
    reason,
    everywhere: optional(
      boolean,
      'Without `name`: if no namespace in use is left to accept, also accepts all that begin later. It needs the right to all namespaces.',
    ),
  },
  result: { count: documented(count, 'Number of counters that were held.') },
  example: { owner: 'admin', name: 'nf', reason: 'compared with the ERP' },
  exampleResult: { count: 2 },
})
