import { operation } from '../operation.ts'
import { name, word } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { countsUntilMs, product } from './license-shapes.ts'

/** Lets an administrator give back a borrowed license unit on behalf of the user who borrowed it. */
export const licenseRecall = operation({
  code: 105,
  name: 'license.recall',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'Gives back for a user what is borrowed, by the id that `license.borrowed` shows.',
  fields: { borrow: documented(name, 'Id of the borrowed unit, without the ticket.') },
  result: { product, user: word, countsUntilMs },
  example: { borrow: 'B814' },
  exampleResult: { product: 4_000, user: 'ana', countsUntilMs: 1_795_867_200_000 },
})
