import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { boolean, count, name, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { databaseId } from './database-shapes.ts'
import { filledScope, limit, many, namespaceAsked, value, wallMs } from './shapes.ts'

const numbers = struct({
  name,
  scope: filledScope,
  from: value,
  to: value,
  count,
  inDoubt: documented(boolean, 'The numbers are in doubt. Otherwise they are confirmed.'),
})

const observer = struct({
  client: word,
  server: documented(word, 'The database server and catalog, as far as the client has named them, or `-`.'),
})

/**
 * The schema of the cluster's record about one application database: what the checks of its table `tranca_numbers` have
 * found.
 */
export const databaseView = struct({
  namespace: word,
  database: databaseId,
  client: documented(word, 'The first client that used it.'),
  sinceMs: wallMs,
  mark: optional(struct({ counter: word, value: word }), 'The row of its last check.'),
  checkedMs: optional(wallMs, 'Its last check. Absent: no client has checked its table.'),
  missing: documented(
    many(numbers),
    'Confirmed numbers that its table lacks, and then numbers that may have been committed before it went back.',
  ),
  isEmptied: documented(boolean, 'The table had no mark at all, so the documents may still be there.'),
  isIncomplete: documented(boolean, 'More numbers may be missing than the cluster could remember.'),
  moreRanges: documented(count, 'How many ranges did not fit into the lists.'),
  twinMs: optional(
    wallMs,
    'When a second table with this id last answered, if that was recently, or if it may have the missing numbers.',
  ),
  aheadMs: optional(wallMs, 'When its table showed a mark that the cluster had forgotten.'),
  second: optional(
    struct({
      first: documented(databaseId, 'The database that had a counter before it.'),
      drawn: documented(many(numbers), 'What it has confirmed.'),
      waiting: documented(many(numbers), 'The numbers in doubt of the first database.'),
    }),
    'It shares a counter with an earlier database, and no administrator has accepted that.',
  ),
  committed: optional(
    many(struct({ counter: documented(word, 'As the table names it.'), value, client: word })),
    'Numbers that clients saw committed, and that a restore of the cluster has lost. At most 20 counters are shown.',
  ),
  checkedBy: optional(observer, 'The client of its last check.'),
  other: optional(
    struct({
      checkedBy: observer,
      numbers: documented(
        many(numbers),
        'Confirmed numbers that the first table lacks. They are not in `missing`.',
      ),
    }),
    'With `twinMs`: a client sees another table with this id, or a server that lags.',
  ),
  emptied: optional(
    struct({
      sinceMs: wallMs,
      checkedBy: observer,
      numbers: documented(many(numbers), 'Confirmed numbers whose rows are gone. They are not in `missing`.'),
    }),
    'Within the last day, its table was emptied or created again.',
  ),
  unchecked: optional(
    struct({ client: word, failure: documented(word, 'The error, or `-` if the client has sent none.') }),
    'It confirms numbers, and its checks do not finish.',
  ),
  keepsMarks: optional(boolean, 'Its clients do not delete the old marks.'),
  foreignMarkMs: optional(
    wallMs,
    'When its table showed a mark of another cluster, if that was within the last day.',
  ),
  missingSinceMs: optional(
    wallMs,
    'Since when its table lacks confirmed numbers, also if they are not in `missing` yet.',
  ),
})

/**
 * Lists the application databases that record issued numbers in a table `tranca_numbers`, with the results of their
 * checks.
 */
export const sequenceDatabases = operation({
  code: 164,
  name: 'sequence.databases',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'The databases whose tables `tranca_numbers` record numbers of a namespace, and what their checks have found. In the order of their ids.',
  fields: {
    namespace: namespaceAsked,
    after: optional(count, "The last page's `next`."),
    limit,
    database: optional(databaseId, 'Only this one.'),
    skip: optional(count, 'Leaves out this many ranges at the beginning of `missing`.'),
  },
  result: { databases: many(databaseView), next: optional(count) },
  example: { namespace: 'producao' },
  exampleResult: {
    databases: [
      {
        namespace: 'producao',
        database: 731_004_518_226,
        client: 'appserver-1',
        sinceMs: 1_795_262_400_000,
        missing: [
          {
            name: 'nf',
            scope: { company: '01', branch: '0101', period: '' },
            from: '000100',
            to: '000154',
            count: 55,
            inDoubt: false,
          },
        ],
        isEmptied: false,
        isIncomplete: false,
        moreRanges: 0,
      },
    ],
  },
})
