import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { count, name, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { databaseId } from './database-shapes.ts'
import { reason, settledScope, value } from './shapes.ts'

/**
 * Lets an administrator accept an application's database as it is, which clears the problems that checks have found in
 * its table `tranca_numbers`.
 */
export const sequenceAcceptDatabase = operation({
  code: 165,
  name: 'sequence.acceptDatabase',
  kind: 'command',
  role: 'admin',
  scope: 'namespace',
  doc: 'Accepts a database as it is: it may share counters with others, and the confirmed numbers that its table lacks are on documents. Numbers in doubt stay in doubt.',
  fields: {
    database: databaseId,
    reason,
    numbers: optional(
      struct({ name, scope: settledScope, from: value, to: value }),
      'Accepts only that these numbers are on documents. All other findings about the database stay.',
    ),
    dismiss: optional(
      struct({
        counter: documented(word, 'As in `committed` of `sequence.databases`, with or without its hash.'),
        value,
      }),
      'Accepts nothing, and says that a client has wrongly reported this number as committed.',
    ),
  },
  result: {
    count: documented(
      count,
      'How many confirmed numbers that its table lacks were accepted, or how many reports were dismissed.',
    ),
  },
  example: { database: 731_004_518_226, reason: 'the invoices were entered again' },
  exampleResult: { count: 55 },
})
