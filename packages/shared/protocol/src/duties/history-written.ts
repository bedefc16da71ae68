import { duty } from '../operation.ts'
import { askedBy } from '../operations/shapes.ts'
import { word } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'

/**
 * The Raft log command that adds a line to the cluster's history (audit trail) about an event that only the leader can
 * observe.
 */
export const historyWritten = duty({
  code: 234,
  name: 'history.written',
  doc: 'Adds a line to the history of the cluster: something that only the leader knows.',
  fields: {
    kind: documented(word, 'See *Kinds of history lines*.'),
    name: byDefault(word, ''),
    by: askedBy,
    value: byDefault(word, ''),
    reason: byDefault(word, ''),
  },
  result: {},
  example: { kind: 'leader.changed', name: 'n2', value: '140', reason: 'silent' },
  exampleResult: {},
})
