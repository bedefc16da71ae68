import { operation } from '../operation.ts'
import { text } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { exampleServiceAnswer, installationId, serviceAnswer, vendorService } from './activation-shapes.ts'

/**
 * Activates the cluster at the vendor's license service: binds an installation id to the cluster, and installs the
 * license key that the service returns.
 */
export const activationActivate = operation({
  code: 136,
  name: 'activation.activate',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  doc: 'Binds an installation id to this cluster: the leader asks the service of the vendor, and installs the key that it answers. The same request again is safe.',
  fields: {
    installationId,
    code: documented(text({ min: 1, max: 64 }), 'The one-time code that the portal showed with the id.'),
    service: optional(
      vendorService,
      'For a cluster whose configuration does not name the vendor. What the configuration names always wins. The keys are taken only by a cluster that has no vendor and never had a license key.',
    ),
  },
  result: serviceAnswer,
  example: { installationId: 'TR-7K2M-9QXA-C4WD-0T6E', code: '4H7K-M2QX' },
  exampleResult: exampleServiceAnswer,
})
