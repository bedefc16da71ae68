import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { count, name, text } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { databaseId } from './database-shapes.ts'
import { many, scopePart, sequenceSpec } from './shapes.ts'

/** Binds a sequence to the application's database, so that every new number must be recorded in that database. */
export const sequenceBind = operation({
  code: 95,
  name: 'sequence.bind',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Binds a gapless sequence to a database: from now on each `sequence.reserve` must name it. Its table then knows every new number, so programs can go on from it while no member answers. Not for chained sequences, or those with authorized ranges.',
  fields: { name, database: optional(databaseId, 'Absent: the binding ends.') },
  result: {
    spec: sequenceSpec,
    revision: documented(
      count,
      'Larger with each request. It tells which of two copies of the counters is newer.',
    ),
    closedBefore: optional(
      text({ min: 4, max: 10, plain: true }),
      'The periods that end before this year, month or day are closed.',
    ),
    removed: optional(
      many(struct({ company: scopePart, branch: scopePart })),
      'The counters of these companies and branches have ended. Each may end with `*`.',
    ),
  },
  example: { name: 'nf', database: 48_151_623 },
  exampleResult: { spec: { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' }, revision: 5_013 },
})
