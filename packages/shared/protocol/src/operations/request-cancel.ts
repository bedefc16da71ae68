import { operation } from '../operation.ts'
import { boolean, count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

/** Cancels a request of the same session that is waiting in a queue. */
export const requestCancel = operation({
  code: 20,
  name: 'request.cancel',
  kind: 'command',
  role: 'client',
  scope: 'public',
  doc: 'Ends the wait of a request of this session. That request is refused with `canceled`.',
  fields: { request: documented(count, 'Id of the waiting request.') },
  result: { canceled: boolean },
  example: { request: 7 },
  exampleResult: { canceled: true },
})
