import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { boolean, count, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { denialView } from './license-shapes.ts'
import { installation, limit, many } from './shapes.ts'

const blocked = struct({
  product: count,
  name: word,
  installation,
  cause: documented(word, 'The cause now.'),
  waiting: documented(count, 'Requests in a queue.'),
  waitedMs: documented(count, 'The longest of their waits.'),
  refused: documented(count, 'Users who were refused in the last 15 minutes, and would be refused again.'),
  example: documented(
    struct({
      feature: word,
      user: word,
      group: word,
      company: word,
      host: word,
      units: count,
      module: optional(count),
    }),
    'One of the requests.',
  ),
})

const missing = struct({ product: count, name: word, installation, units: count })

/** Lists the refused license checkouts, the latest first. */
export const licenseDenials = operation({
  code: 100,
  name: 'license.denials',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'Refused check-outs and their causes, the latest first.',
  fields: {
    after: optional(count, "The last page's `next`."),
    limit,
    blocked: optional(boolean, 'Also answer who gets no unit now.'),
    missing: optional(boolean, 'Also answer which additional units would let the refused users in.'),
  },
  result: {
    denials: many(denialView),
    next: optional(count),
    blocked: optional(
      many(blocked),
      'By product, type of installation and cause; waits and refusals have separate entries. Absent: not asked for.',
    ),
    missing: optional(
      many(missing),
      'The units to buy for the users who were refused for a lack of units in the last 15 minutes, and would be refused again. Absent: not asked for.',
    ),
  },
  example: {},
  exampleResult: {
    denials: [
      {
        id: 31,
        atMs: 1_795_262_400_000,
        cause: 'exhausted',
        feature: 'fiscal',
        product: 0,
        installation: 'production',
        session: 18,
        client: 'appserver-2',
        owner: 'u9',
        user: 'bia',
        group: 'backoffice',
        company: '0101',
        host: 'ws-13',
        units: 1,
        waitedMs: 30_000,
        holders: ['ana', 'caio'],
      },
    ],
  },
})
