import { duty } from '../operation.ts'
import { successions } from '../operations/activation-shapes.ts'
import { undistributed, validityState } from '../operations/license-shapes.ts'
import { wallMs } from '../operations/shapes.ts'
import { count, word } from '../schema/scalars.ts'
import { optional } from '../schema/schema.ts'

/** The Raft log command that records a successful online validation of the license key at the vendor. */
export const licenseValidated = duty({
  code: 248,
  name: 'license.validated',
  doc: 'An online validation has succeeded.',
  fields: {
    wallMs,
    signedMs: optional(
      count,
      'The time in the signed answer of the vendor. It mends a calendar that is days off.',
    ),
    sentDay: optional(count, 'First day (since 1970, UTC) whose usage was not sent yet.'),
    usageTerms: optional(word, 'As in `license.validity`. Absent: it stays as it is.'),
    successions,
    undistributed: optional(undistributed, 'As in `license.validity`. Absent: it stays as it is.'),
  },
  result: { validity: validityState },
  example: { wallMs: 1_795_262_400_000 },
  exampleResult: { validity: 'valid' },
})
