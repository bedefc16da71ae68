import { duty } from '../operation.ts'
import { nonce } from '../operations/shapes.ts'
import { documented } from '../schema/schema.ts'

/**
 * The Raft log command that gives the cluster the secret key for signing marks. A mark is a record of the cluster's
 * progress that clients present again later, so that lost data is detected.
 */
export const marksBegun = duty({
  code: 270,
  name: 'marks.begun',
  doc: 'The cluster gets the key with which it signs the marks for its clients. Nothing happens if it has one.',
  fields: {
    key: documented(nonce, 'Random and secret.'),
    nonce: documented(nonce, 'Random: it names the current term.'),
  },
  result: {},
  example: { key: '5f1c0ade9f2c41d07be6a3584f1d77c0', nonce: '9f2c41d07be6a358' },
  exampleResult: {},
})
