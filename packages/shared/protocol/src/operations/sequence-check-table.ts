import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list, struct } from '../schema/containers.ts'
import { boolean, count, oneOf, text } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { databaseId } from './database-shapes.ts'

const counter = text({ min: 1, max: 100, plain: true })
const serial = text({ min: 1, max: 64, plain: true })

const task = struct({
  counter: documented(counter, 'Column `counter` of the mark.'),
  mark: documented(serial, 'Column `serial_no` of the mark. Its other columns are 0.'),
  waitMs: documented(count, 'The client waits this long before it inserts the mark.'),
  spans: documented(
    list(struct({ counter, from: serial, to: serial, tag: documented(count, 'For the cluster.') }), {
      max: limits.tableSpansMax,
    }),
    'For each one, the client counts the rows with `aborted = 0` from `from` to `to`.',
  ),
  beganMs: documented(count, 'For the cluster.'),
  step: documented(count, 'For the cluster.'),
})

/**
 * Checks that the application's table `tranca_numbers` still has the numbers that the cluster recorded as confirmed in
 * that database.
 */
export const sequenceCheckTable = operation({
  code: 163,
  name: 'sequence.checkTable',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Checks whether a table `tranca_numbers` still has all that its database has confirmed. While the answer has a `task`, the client does it and sends the request again, with that task and its counts. A check has at most 100 tasks.',
  fields: {
    database: databaseId,
    start: optional(
      oneOf('samePlace', 'otherServer'),
      'Only when the client opens the table: whether the table has recorded this server.',
    ),
    task: optional(task, 'That of the last answer, unchanged.'),
    counts: optional(
      list(count, { max: limits.tableSpansMax }),
      'One for each span of `task`. The list ends early if a statement has not seen the mark.',
    ),
    timeline: optional(
      text({ max: 200 }),
      'With `task`: a text that changes when another server takes over. Absent or `-`: it is not known.',
    ),
    committed: optional(
      list(struct({ counter, value: serial }), { max: limits.committedMax }),
      'For each counter of this database, the largest number whose COMMIT the client has seen. See `restoredMs` of `sequence.inDoubt`. Such a request begins no check, and its answer is empty.',
    ),
    address: optional(text({ max: 200 }), 'With `task`: the host and port of the database server.'),
    catalog: optional(text({ max: 200 }), 'With `task`: the catalog and schema of the table.'),
    readsOnly: optional(
      boolean,
      'The client inserts no mark, because its reads cannot be old. That is so on SQLite.',
    ),
    failure: optional(
      text({ max: 200 }),
      'Why a check has failed. Such a request begins no check, and its answer is empty.',
    ),
    uncommitted: optional(
      list(count, { max: limits.numbersPerRequestMax }),
      'Ids of reservations that the client has not committed, and for which it could not write a tombstone. Any client may then return them, also after a failover. Such a request begins no check, and its answer is empty.',
    ),
    ifDue: optional(
      boolean,
      'Without `task`: the client checks only because of `checkDue`. If another client has taken that turn meanwhile, no check begins, and the answer is empty.',
    ),
  },
  result: {
    task: optional(task),
    verdict: optional(
      oneOf('checked', 'copy', 'unread'),
      'Without `task`. `copy`, only with `start`: the client must not use the table. `unread`: reads do not show the latest rows, so nothing was checked.',
    ),
    prune: optional(
      struct({ counter, mark: serial }),
      'The client deletes the rows of this counter with a smaller `serial_no`.',
    ),
  },
  example: { database: 731_004_518_226 },
  exampleResult: {
    task: {
      counter: '#mark#c1d4e0a96b3f7852',
      mark: '001795262400000',
      waitMs: 0,
      spans: [{ counter: 'nf/01/0101/#5b0c7d1e92a4f368', from: '000100', to: '000163', tag: 696 }],
      beganMs: 1_795_262_400_000,
      step: 0,
    },
  },
})
