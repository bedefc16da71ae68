import { operation } from '../operation.ts'
import { count, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { grant, product, userNamed } from './license-shapes.ts'
import { owner } from './shapes.ts'

/** Borrows a license unit for a user who will work offline. The unit stays with the user after the session ends. */
export const licenseBorrow = operation({
  code: 90,
  name: 'license.borrow',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Keeps a unit for a user who goes offline. The unit stays with the user when the session ends, and a sign-in of the user shares it.',
  fields: {
    owner,
    product,
    user: userNamed,
    untilWallMs: documented(
      count,
      'Milliseconds since 1970; at most 90 days ahead, and not after the end of the license in force.',
    ),
    group: optional(
      userNamed,
      'Business group that rules see while the user is not signed in. Default: the group that the key gives the product.',
    ),
  },
  result: {
    grant,
    borrow: documented(
      word,
      'Ticket of the borrowed unit. Anybody who has it can get the token, and give the unit back.',
    ),
    untilWallMs: optional(
      count,
      'Only if the loan ends earlier than asked, because the lease of a site ends then.',
    ),
  },
  example: { owner: 'u1', product: 4_000, user: 'ana', untilWallMs: 1_795_867_200_000 },
  exampleResult: { grant: 814, borrow: 'B814-5d41402abc4b' },
})
