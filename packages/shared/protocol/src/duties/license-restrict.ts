import { duty } from '../operation.ts'
import { reason } from '../operations/shapes.ts'

/**
 * The Raft log command that records that the installed license key has failed its integrity check, or passes the check
 * again.
 */
export const licenseRestrict = duty({
  code: 249,
  name: 'license.restrict',
  doc: 'The license key failed its check of integrity; an empty reason lifts it.',
  fields: { reason },
  result: {},
  example: { reason: 'the stored key does not match its signature' },
  exampleResult: {},
})
