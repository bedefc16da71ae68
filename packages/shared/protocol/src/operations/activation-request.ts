import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { boolean, text, word } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { installationId } from './activation-shapes.ts'

/**
 * Returns the signed request for an activation or a new license key. If the cluster cannot reach the vendor, a person
 * uploads this request to the vendor's portal.
 */
export const activationRequest = operation({
  code: 140,
  name: 'activation.request',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  doc: 'The signed request of the next refresh, exactly as it would be sent; with an id and its code, that of the activation. Without a way to the vendor, people carry it to the portal and install the answer with `key.install`.',
  fields: {
    sendUsage: byDefault(boolean, false, 'With the use of past days, whatever the configuration says.'),
    installationId: optional(installationId, 'The id that this cluster shall get.'),
    code: optional(text({ min: 1, max: 64 }), 'The one-time code that the portal showed with this id.'),
  },
  result: {
    file: documented(text({ max: limits.keyFileSizeMax }), 'The text of the signed request.'),
    code: documented(word, 'The same in 20 characters, to be typed at the portal; empty for an activation.'),
    page: documented(word, 'Address of the page for the code; empty if the configuration names no service.'),
  },
  example: {},
  exampleResult: {
    file: '{ "body": {}, "signature": "", "keyId": "" }',
    code: '7K2M-9QXA-C4WD-0T6E-0C4W',
    page: 'https://license.vendor.example/offline',
  },
})
