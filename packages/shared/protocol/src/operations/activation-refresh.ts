import { operation } from '../operation.ts'
import { boolean } from '../schema/scalars.ts'
import { byDefault } from '../schema/schema.ts'
import { exampleServiceAnswer, serviceAnswer } from './activation-shapes.ts'

/**
 * Requests a new license key from the vendor's service at once, without waiting for the daily refresh, and installs the
 * key.
 */
export const activationRefresh = operation({
  code: 137,
  name: 'activation.refresh',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  doc: 'Asks the service of the vendor for a new key now, as the leader does once a day, and installs it.',
  fields: {
    dryRun: byDefault(boolean, false, 'Only reports what would change.'),
    sendUsage: byDefault(boolean, false, 'Sends the use of past days, whatever the configuration says.'),
  },
  result: serviceAnswer,
  example: { dryRun: true },
  exampleResult: { ...exampleServiceAnswer, installed: false },
})
