import { operation } from '../operation.ts'
import { count, name, word } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { countsUntilMs } from './license-shapes.ts'

/** Gives back a license unit that was borrowed for offline use, before the loan ends. */
export const licenseReturnBorrowed = operation({
  code: 91,
  name: 'license.returnBorrowed',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Gives a borrowed unit back before its time is over. If somebody has got its token, the unit still counts until the end, because nobody can cancel a token. The same user can borrow again without a further unit.',
  fields: { borrow: documented(name, 'The ticket, as `license.borrow` answered it.') },
  result: { product: count, user: word, countsUntilMs },
  example: { borrow: 'B814-5d41402abc4b' },
  exampleResult: { product: 4_000, user: 'ana', countsUntilMs: 1_795_867_200_000 },
})
