import { operation } from '../operation.ts'
import { count, name } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'
import { databaseId } from './database-shapes.ts'

/**
 * Copies the sequences of another namespace into the session's namespace, for tests with a copy of a production
 * database.
 */
export const sequenceCopy = operation({
  code: 175,
  name: 'sequence.copy',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'Gives the namespace of the session the sequences of another one, for tests. Its counters begin after the last number of both, and lose their open numbers and gap records. It is refused if the namespace has sequences and is no such copy.',
  fields: {
    from: documented(name, 'The namespace that is copied. It does not change.'),
    database: documented(
      databaseId,
      'Id of the copy of the database. It gets no numbers in any other namespace.',
    ),
  },
  result: { sequences: count, counters: count },
  example: { from: 'producao', database: 482_113_907 },
  exampleResult: { sequences: 2, counters: 14 },
})
