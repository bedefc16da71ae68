import { operation } from '../operation.ts'
import { count, name } from '../schema/scalars.ts'
import { optional, told } from '../schema/schema.ts'
import { databaseId } from './database-shapes.ts'
import { sequenceSpec } from './shapes.ts'

/** Binds a sequence to the application's database. */
export const sequenceBind = operation({
  code: 95,
  name: 'sequence.bind',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  level: 4,
  doc: 'Binds a gapless sequence to a database: from now on each `sequence.reserve` must name it. Its table then knows every new number, so programs can go on from it while no member answers. Not for chained sequences, or those with authorized ranges.',
  fields: { name, database: optional(databaseId, 'Absent: the binding ends.') },
  result: {
    spec: sequenceSpec,
    revision: told(count, 'Larger with each request. It tells which of two copies of the counters is newer.'),
  },
  example: { name: 'nf', database: 48_151_623 },
  exampleResult: { spec: { kind: 'gapless', digits: 'decimal', width: 6, start: '000001' }, revision: 5_013 },
})
