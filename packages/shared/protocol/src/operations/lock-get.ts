import { operation } from '../operation.ts'
import { count, name } from '../schema/scalars.ts'
import { optional } from '../schema/schema.ts'
import {
  holder,
  holderCount,
  holdersAsked,
  holdersFrom,
  many,
  namespaceAsked,
  queueLength,
  waiter,
} from './shapes.ts'

/** Returns the holders of a lock, and the requests that wait for it. */
export const lockGet = operation({
  code: 40,
  name: 'lock.get',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'The holders of a lock, and the requests that wait for it. If nobody uses the name, both lists are empty.',
  fields: { namespace: namespaceAsked, name, ...holdersAsked },
  result: {
    name,
    holders: many(holder),
    queue: many(waiter),
    delayMs: optional(count, 'Remaining time of the lock-delay.'),
    holderCount,
    queueLength,
    holdersFrom,
  },
  example: { namespace: 'producao', name: 'SA1000001' },
  exampleResult: {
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
    queue: [
      {
        session: 18,
        client: 'appserver-2',
        owner: 'u9',
        mode: 'exclusive',
        id: 7,
        sinceMs: 1_795_262_401_000,
        waitMs: 5_000,
      },
    ],
  },
})
