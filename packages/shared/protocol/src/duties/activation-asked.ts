import { duty } from '../operation.ts'
import { wallMs } from '../operations/shapes.ts'
import { word } from '../schema/scalars.ts'

/**
 * The Raft log command that records a refresh (the daily request for a new license key) before it is sent to the
 * vendor. Until the response arrives, every leader sends the same request.
 */
export const activationAsked = duty({
  code: 225,
  name: 'activation.asked',
  doc: 'A refresh is about to leave. Until its answer has come, every leader sends the same request.',
  fields: { nonce: word, wallMs },
  result: {},
  example: { nonce: '0123456789ABCDEF', wallMs: 1_795_262_400_000 },
  exampleResult: {},
})
