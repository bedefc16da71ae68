import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { text } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { exampleServiceAnswer, serviceAnswer } from './activation-shapes.ts'

/** Gets an emergency license key, valid only today, from the vendor's service, and installs it. */
export const activationEmergency = operation({
  code: 138,
  name: 'activation.emergency',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  doc: 'Asks the service of the vendor for an emergency key, and installs it. It is valid today only. A second request on the same day gets the same key.',
  fields: { reason: documented(text({ min: 1, max: limits.reasonSizeMax }), 'For the vendor, in words.') },
  result: serviceAnswer,
  example: { reason: 'The contract ended on Friday; the renewal is signed' },
  exampleResult: { ...exampleServiceAnswer, kind: 'emergency', validity: 'emergency', emergencyLeft: 4 },
})
