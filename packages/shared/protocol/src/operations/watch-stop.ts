import { operation } from '../operation.ts'
import { count } from '../schema/scalars.ts'

/** Ends a watch (a subscription to events) that was started on the same connection. */
export const watchStop = operation({
  code: 115,
  name: 'watch.stop',
  kind: 'local',
  role: 'monitor',
  scope: 'public',
  doc: 'Ends a watch of this connection.',
  fields: { watch: count },
  result: {},
  example: { watch: 1 },
  exampleResult: {},
})
