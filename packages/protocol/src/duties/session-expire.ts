import { duty } from '../operation.ts'
import { sessionId } from '../operations/shapes.ts'
import { boolean, count } from '../schema/scalars.ts'
import { hintSince, optional, told } from '../schema/schema.ts'

/** Ends a session that gave no sign of life; ignored unless generation and term are still the present ones. */
export const sessionExpire = duty({
  code: 241,
  name: 'session.expire',
  doc: 'Ends a session that sent no heartbeat.',
  fields: {
    session: sessionId,
    generation: count,
    term: count,
    isSilent: hintSince(8, optional(boolean, 'Its client has not closed the connection.')),
  },
  result: { expired: told(boolean, 'False: it was resumed since, or another leads.') },
  example: { session: 17, generation: 2, term: 4 },
  exampleResult: { expired: true },
})
