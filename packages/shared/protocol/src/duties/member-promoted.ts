import { duty } from '../operation.ts'
import { askedBy } from '../operations/shapes.ts'
import { mark } from './member-seen.ts'

/**
 * The Raft log command that records which process run (one start) of a member was promoted to voter. It accompanies the
 * Raft membership change that promotes the member.
 */
export const memberPromoted = duty({
  code: 250,
  name: 'member.promoted',
  doc: 'Remembers which start of a member was made a voter, and what it had then.',
  fields: { mark, by: askedBy },
  result: {},
  example: { mark: { id: 1, starts: 3, lastIndex: 9_000, run: '5f1c0ade' } },
  exampleResult: {},
})
