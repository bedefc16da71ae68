import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { count, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { grantStatus, product } from './license-shapes.ts'
import { limit, many, sessionId, wallMs } from './shapes.ts'

const seat = struct({
  user: word,
  group: word,
  company: word,
  host: word,
  product: count,
  status: grantStatus,
  userName: optional(word, 'Full name of the user.'),
  sinceMs: wallMs,
  endsMs: documented(count, "The leader's wall clock at which the seat ends, unless it is acquired again."),
})

/** Lists the seats that a session can extend or end, each with its end. */
export const seatList = operation({
  code: 109,
  name: 'seat.list',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  level: 10,
  doc: 'The seats of the namespace and installation type of a session, oldest first.',
  fields: {
    session: sessionId,
    product: optional(product, 'Absent: all products.'),
    after: optional(count, "The last page's `next`."),
    limit,
  },
  result: { seats: many(seat), next: optional(count) },
  example: { session: 17, product: 4_000 },
  exampleResult: {
    seats: [
      {
        user: 'ana',
        group: 'sales',
        company: '',
        host: '',
        product: 4_000,
        status: 'inUse',
        sinceMs: 1_795_262_400_000,
        endsMs: 1_795_264_200_000,
      },
    ],
  },
})
