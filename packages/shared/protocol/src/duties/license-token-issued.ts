import { duty } from '../operation.ts'
import { boolean, name, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'

/**
 * The Raft log command that records that the cluster hands out the signed token of a license unit that is borrowed for
 * offline use. The unit then counts as used until the loan ends.
 */
export const licenseTokenIssued = duty({
  code: 230,
  name: 'license.tokenIssued',
  doc: 'The token of a borrowed unit leaves the cluster. From now on the unit counts until its end.',
  fields: {
    borrow: documented(name, 'The ticket.'),
    byAdmin: optional(boolean, 'An administrator asks: the id is enough.'),
  },
  result: { borrow: documented(word, 'The ticket.') },
  example: { borrow: 'B814-5d41402abc4b' },
  exampleResult: { borrow: 'B814-5d41402abc4b' },
})
