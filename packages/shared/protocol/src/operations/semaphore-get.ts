import { operation } from '../operation.ts'
import { boolean, count, name } from '../schema/scalars.ts'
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

/** Returns one semaphore with its holders and its waiting requests. */
export const semaphoreGet = operation({
  code: 56,
  name: 'semaphore.get',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'One semaphore. The `count` of a holder is the number of permits that it holds.',
  fields: { namespace: namespaceAsked, name, ...holdersAsked },
  result: {
    name,
    total: count,
    used: count,
    explicit: boolean,
    holders: many(holder),
    queue: many(waiter),
    holderCount,
    queueLength,
    holdersFrom,
  },
  example: { namespace: 'producao', name: 'jobs' },
  exampleResult: {
    name: 'jobs',
    total: 4,
    used: 1,
    explicit: true,
    holders: [
      {
        session: 17,
        client: 'appserver-1',
        owner: 'u1',
        mode: 'shared',
        token: 42,
        sinceMs: 1_795_262_400_000,
        count: 1,
      },
    ],
    queue: [],
  },
})
