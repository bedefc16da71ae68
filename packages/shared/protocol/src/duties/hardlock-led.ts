import { duty } from '../operation.ts'
import { memberId } from '../operations/shapes.ts'
import { struct } from '../schema/containers.ts'
import { boolean, count } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { challenge, serial, signature } from './hardlock-shapes.ts'

/**
 * The Raft log command that records whether the leader has a hardlock (USB or TPM key). While no member has one, the
 * cluster grants no new licenses.
 */
export const hardlockLed = duty({
  code: 254,
  name: 'hardlock.led',
  doc: 'The cluster is led without a hardlock from now on, or with one.',
  fields: {
    isMissing: documented(boolean, 'No new licenses are given while this is so.'),
    graceMs: documented(count, 'After this time nothing else is given either.'),
    proof: optional(
      struct({ serial, member: memberId, challenge, signature }),
      'Of the leader, for this term. Each member checks it: without it, no licenses are given if the license key asks for a hardlock.',
    ),
  },
  result: {},
  example: { isMissing: true, graceMs: 900_000 },
  exampleResult: {},
})
