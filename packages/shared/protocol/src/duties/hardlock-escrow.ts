import { limits } from '../limits.ts'
import { duty } from '../operation.ts'
import { memberId } from '../operations/shapes.ts'
import { list } from '../schema/containers.ts'
import { count, text } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { challenge, challenges } from './hardlock-shapes.ts'

/**
 * The Raft log command that stores a challenge with which members check the hardlock (USB or TPM key) of later election
 * candidates. Members write it only below feature level 3. From level 3 on, `hardlock.verifier` replaces it.
 */
export const hardlockEscrow = duty({
  code: 252,
  name: 'hardlock.escrow',
  doc: 'Below feature level 3: leaves a challenge by which members check who stands for election after this leader.',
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
