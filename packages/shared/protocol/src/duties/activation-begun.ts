import { duty } from '../operation.ts'
import { installationId } from '../operations/activation-shapes.ts'
import { wallMs } from '../operations/shapes.ts'
import { word } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

/**
 * The Raft log command that begins the activation of the cluster at the vendor. It stores the cluster's identity in the
 * log before that identity is sent anywhere.
 */
export const activationBegun = duty({
  code: 224,
  name: 'activation.begun',
  doc: 'An activation is asked for. The cluster keeps its identity if it has one already.',
  fields: {
    installationId,
    clusterUuid: word,
    seed: documented(word, 'The private key of the cluster, 32 bytes in base64.'),
    nonce: word,
    wallMs,
  },
  result: {},
  example: {
    installationId: 'TR-7K2M-9QXA-C4WD-0T6E',
    clusterUuid: '7f4df3f2-6d53-4a0b-8f6e-0d4b8f1f2a11',
    seed: 'q83vEjRWeJCrze8SNFZ4kKvN7xI0VniQq83vEjRWeJA=',
    nonce: '0123456789ABCDEF',
    wallMs: 1_795_262_400_000,
  },
  exampleResult: {},
})
