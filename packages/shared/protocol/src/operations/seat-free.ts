import { operation } from '../operation.ts'
import { count } from '../schema/scalars.ts'
import { optional } from '../schema/schema.ts'
import { product } from './license-shapes.ts'
import { sessionId } from './shapes.ts'

/** Returns how many units of a product further users could take now. */
export const seatFree = operation({
  code: 110,
  name: 'seat.free',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  level: 10,
  doc: 'The units of a product that further users could take now, in the installation type of a session. Units that rules reserve are not free, and none is while the key grants nothing.',
  fields: { session: sessionId, product },
  result: { units: optional(count, 'Absent: the product counts no units, and admits any number of users.') },
  example: { session: 17, product: 4_000 },
  exampleResult: { units: 19 },
})
