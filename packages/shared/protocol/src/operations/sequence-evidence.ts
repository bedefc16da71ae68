import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { boolean, count, name } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { databaseId } from './database-shapes.ts'
import { filledScope, many, namespaceAsked, scope, value, wallMs } from './shapes.ts'

const range = struct({ from: value, to: value })

const table = struct({
  database: databaseId,
  oldest: optional(range, 'The oldest numbers that the cluster remembers this database to have confirmed.'),
  used: documented(
    many(range),
    'Of a held counter: the rows that clients have found, from `anchor` on and in gaps.',
  ),
  anchor: optional(value, 'The largest confirmed number when the count began.'),
  isCounted: documented(boolean, '`used` is complete and recent.'),
  isCounting: documented(boolean, 'A connected client is about to complete it.'),
  hasMoved: documented(boolean, 'The database has changed its server since the restored state.'),
})

/**
 * Returns the evidence about issued numbers that the cluster has collected from application databases and client
 * programs since it was restored.
 */
export const sequenceEvidence = operation({
  code: 172,
  name: 'sequence.evidence',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'What the tables `tranca_numbers` and the programs know of the time that a restore has lost. With `name` and `scope`, the only list with entries is `tables`.',
  fields: { namespace: namespaceAsked, name: optional(name), scope: optional(scope) },
  result: {
    nowMs: wallMs,
    level: documented(count, 'The feature level of the cluster.'),
    heldMs: optional(wallMs, 'When the cluster was last restored or set back.'),
    isClosed: documented(boolean, 'New counters wait for `sequence.accept`.'),
    hasSequences: optional(
      boolean,
      'Without `name`: the namespace has a sequence, with counters or without.',
    ),
    ended: optional(
      many(count),
      'Without `name`: sessions that have ended with numbers in doubt; at most 1,000.',
    ),
    unsettled: optional(
      many(struct({ name, scope: filledScope, value })),
      'Without `name`: counters that an emergency has stopped with this value; at most 1,000.',
    ),
    refused: documented(
      many(struct({ name, scope: filledScope })),
      'Counters that do not exist, and for which a program has asked since.',
    ),
    floors: documented(many(struct({ name, scope: filledScope, value })), 'See `sequence.expect`.'),
    uses: documented(
      many(struct({ database: databaseId, name })),
      'Which database has recently drawn from which sequence; at most 1,000 pairs.',
    ),
    tables: documented(many(table), 'One for each database of the namespace.'),
    isReleasing: optional(boolean, '`sequence.accept` has not released all its counters yet.'),
  },
  example: { namespace: 'producao' },
  exampleResult: {
    nowMs: 1_795_262_400_000,
    level: 9,
    isClosed: true,
    refused: [{ name: 'cte', scope: { company: '01', branch: '0101', period: '' } }],
    floors: [],
    uses: [{ database: 731_004_518_226, name: 'nf' }],
    tables: [],
  },
})
