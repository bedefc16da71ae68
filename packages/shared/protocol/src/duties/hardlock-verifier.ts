import { duty } from '../operation.ts'
import { challenge, publicKey } from './hardlock-shapes.ts'

/**
 * The Raft log command with which a leader stores a challenge and a public key. The members use them to check the
 * hardlock (USB or TPM key) of candidates in later elections.
 */
export const hardlockVerifier = duty({
  code: 238,
  name: 'hardlock.verifier',
  doc: 'Leaves a challenge by which members check who stands for election after this leader.',
  fields: { challenge, publicKey },
  result: {},
  example: {
    challenge: 'q83vEjRWeJCrze8SNFZ4kKvN7xI0VniQq83vEjRWeJA=',
    publicKey: '11qYAYKxCrfVS/7TyWQHOg7hcvPapiMlrwIaaPcHURo=',
  },
  exampleResult: {},
})
