import { duty } from '../operation.ts'
import { validationFailureFields } from '../operations/license-shapes.ts'

/** The Raft log command that records a failed online validation of the license key at the vendor. */
export const licenseNotValidated = duty({
  code: 231,
  name: 'license.notValidated',
  doc: 'An online validation has failed. It is kept for people; the days without a validation are counted anyway.',
  fields: validationFailureFields,
  result: {},
  example: { cause: 'refused', reason: 'revoked', nextMs: 1_795_266_000_000 },
  exampleResult: {},
})
