import { duty } from '../operation.ts'
import { list, struct } from '../schema/containers.ts'
import { count, word } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

const note = struct({ kind: word, name: word, by: word, value: word, reason: word, count, ageMs: count })

/**
 * The Raft log command that adds lines to the cluster's history (audit trail) about events that a member has reported
 * to the leader.
 */
export const historyNoted = duty({
  code: 232,
  name: 'history.noted',
  doc: 'Adds lines to the history that any member has reported to the leader.',
  fields: {
    batch: documented(word, 'Random. A batch that comes again is not written again.'),
    notes: list(note, { min: 1, max: 64 }),
  },
  result: {},
  example: {
    batch: '3f9a10c2b47e55d1',
    notes: [{ kind: 'backup.read', name: 'n2', by: 'ana', value: '', reason: '', count: 1, ageMs: 0 }],
  },
  exampleResult: {},
})
