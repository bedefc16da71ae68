import { duty } from '../operation.ts'
import { memberId } from '../operations/shapes.ts'
import { challenges, serial } from './hardlock-shapes.ts'

/**
 * The Raft log command that records which hardlock (USB or TPM key) a member holds. Members write it only below feature
 * level 3. From level 3 on, `hardlock.proved` replaces it.
 */
export const hardlockEnrolled = duty({
  code: 253,
  name: 'hardlock.enrolled',
  doc: 'Below feature level 3: a member has proved which hardlock it holds.',
  fields: { serial, member: memberId, spent: challenges },
  result: {},
  example: { serial: '12345678', member: 2, spent: ['q83vEjRWeJCrze8SNFZ4kKvN7xI0VniQq83vEjRWeJA='] },
  exampleResult: {},
})
