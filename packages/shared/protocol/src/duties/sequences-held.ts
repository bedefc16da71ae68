import { duty } from '../operation.ts'
import { count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

/**
 * The Raft log command that blocks all sequences again after a restore, because members of the cluster from before the
 * restore have served clients and may have issued numbers.
 */
export const sequencesHeld = duty({
  code: 229,
  name: 'sequences.held',
  doc: 'Members from before the restore have served again, and may have issued numbers. All sequences are held, as after the restore.',
  fields: {
    servedMs: documented(
      count,
      'When they served last. Nothing happens if the sequences were held since then.',
    ),
  },
  result: {},
  example: { servedMs: 1_795_262_400_000 },
  exampleResult: {},
})
