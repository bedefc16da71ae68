import { duty } from '../operation.ts'
import { memberId } from '../operations/shapes.ts'
import { count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { challenge, serial, signature } from './hardlock-shapes.ts'

/** The Raft log command that records that a member has proved which hardlock (USB or TPM key) it holds. */
export const hardlockProved = duty({
  code: 239,
  name: 'hardlock.proved',
  doc: 'A member has proved which hardlock it holds: from now on it is its own. Each member checks the signature.',
  fields: {
    serial,
    member: memberId,
    term: documented(count, 'For which the member proved that it may stand.'),
    challenge,
    signature,
  },
  result: {},
  example: {
    serial: '12345678',
    member: 2,
    term: 5,
    challenge: 'q83vEjRWeJCrze8SNFZ4kKvN7xI0VniQq83vEjRWeJA=',
    signature: '5VZDAMNgrHKQhuLMgG6CioSHfx645dl02HPgZSJJAVVfuIIVkKM7rMYeOXAc+bRr0lv18FlbviRlUUFDjnoQCw==',
  },
  exampleResult: {},
})
