import { limits } from '../limits.ts'
import { duty } from '../operation.ts'
import { memberId } from '../operations/shapes.ts'
import { list } from '../schema/containers.ts'
import { count, text } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { challenge, challenges } from './hardlock-shapes.ts'

/**
 * A Raft log command that no release proposes. It stays readable because a ledger of feature level 9 accepts it.
 * `hardlock.verifier` stores the challenges for hardlocks (USB or TPM keys).
 */
export const hardlockEscrow = duty({
  code: 252,
  name: 'hardlock.escrow',
  doc: 'Unused, and refused from feature level 10 on.',
  fields: {
    challenge,
    term: documented(count, 'The first term for which there are hashes.'),
    members: list(memberId, { max: limits.membersMax }),
    hashes: documented(
      text({ max: limits.hardlockHashesMax }),
      'Of the token of each member for each term, base64.',
    ),
    spent: challenges,
  },
  result: {},
  example: {
    challenge: 'q83vEjRWeJCrze8SNFZ4kKvN7xI0VniQq83vEjRWeJA=',
    term: 5,
    members: [1, 2, 3],
    hashes: 'q83vEjRWeJCrze8SNFZ4kA==',
    spent: [],
  },
  exampleResult: {},
})
