import { duty } from '../operation.ts'
import { memberId } from '../operations/shapes.ts'
import { challenges, serial } from './hardlock-shapes.ts'

/**
 * A Raft log command that no release proposes. It stays readable because a ledger of feature level 9 answers it.
 * `hardlock.proved` records a member's hardlock (USB or TPM key).
 */
export const hardlockEnrolled = duty({
  code: 253,
  name: 'hardlock.enrolled',
  doc: 'Unused, and always refused.',
  fields: { serial, member: memberId, spent: challenges },
  result: {},
  example: { serial: '12345678', member: 2, spent: ['q83vEjRWeJCrze8SNFZ4kKvN7xI0VniQq83vEjRWeJA='] },
  exampleResult: {},
})
