import { operation } from '../operation.ts'
import { boolean, count, oneOf, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { vendorService } from './activation-shapes.ts'
import { wallMs } from './shapes.ts'

/**
 * Returns the identity under which the cluster is registered at the vendor's license service, and the state of that
 * activation.
 */
export const activationGet = operation({
  code: 135,
  name: 'activation.get',
  kind: 'read',
  role: 'monitor',
  scope: 'public',
  doc: 'The identity of this cluster at the service of the vendor, without its private key.',
  fields: {},
  result: {
    state: documented(
      oneOf('none', 'active', 'late', 'released', 'copied'),
      '`none`: not activated. `late`: no refresh for three days. `released`: the id was given up. `copied`: this is a test cluster from a backup of another one, and it never refreshes.',
    ),
    installationId: documented(word, 'Empty without an identity.'),
    clusterUuid: word,
    activatedMs: wallMs,
    counter: documented(count, 'Refreshes that were answered.'),
    isAsking: documented(boolean, 'A request has left, and its answer has not come yet.'),
    mark: optional(
      word,
      'Tells this cluster from a copy of it, as the portal does. Each refresh changes it.',
    ),
    service: optional(
      vendorService,
      'What the cluster has kept from its activation. The configuration wins over it.',
    ),
  },
  example: {},
  exampleResult: {
    state: 'active',
    installationId: 'TR-7K2M-9QXA-C4WD-0T6E',
    clusterUuid: '7f4df3f2-6d53-4a0b-8f6e-0d4b8f1f2a11',
    activatedMs: 1_795_262_400_000,
    counter: 12,
    isAsking: false,
  },
})
