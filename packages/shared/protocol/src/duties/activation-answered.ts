import { duty } from '../operation.ts'
import { vendorService } from '../operations/activation-shapes.ts'
import { askedBy } from '../operations/shapes.ts'
import { word } from '../schema/scalars.ts'
import { optional } from '../schema/schema.ts'

/**
 * The Raft log command that records that the vendor's license service has granted an activation, or a refresh (the
 * daily request for a new license key).
 */
export const activationAnswered = duty({
  code: 226,
  name: 'activation.answered',
  doc: 'The service has granted the request with this nonce: an activation binds the id, and a refresh counts.',
  fields: {
    nonce: word,
    by: askedBy,
    service: optional(vendorService, 'The cluster keeps it, with an activation.'),
  },
  result: {},
  example: { nonce: '0123456789ABCDEF', by: 'ana' },
  exampleResult: {},
})
