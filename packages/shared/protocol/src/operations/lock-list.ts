import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { boolean, count, name } from '../schema/scalars.ts'
import { optional } from '../schema/schema.ts'
import { after, cursor, holder, holderCount, limit, many, namespaceAsked, prefix, total } from './shapes.ts'

const summary = struct({ name, holders: many(holder), queued: count, delayMs: optional(count), holderCount })

/** Lists the locks that are in use, sorted by name. */
export const lockList = operation({
  code: 41,
  name: 'lock.list',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'Locks that somebody holds or waits for, and locks in their lock-delay, in the order of their names.',
  fields: {
    namespace: namespaceAsked,
    prefix,
    after,
    limit,
    queued: optional(boolean, 'True: only locks with a queue.'),
  },
  result: { locks: many(summary), next: optional(cursor), total },
  example: { namespace: 'producao', prefix: 'SA1' },
  exampleResult: {
    locks: [
      {
        name: 'SA1000001',
        holders: [
          {
            session: 17,
            client: 'appserver-1',
            owner: 'u1',
            mode: 'exclusive',
            token: 42,
            sinceMs: 1_795_262_400_000,
            count: 1,
          },
        ],
        queued: 1,
      },
    ],
    next: 'SA1000001',
  },
})
