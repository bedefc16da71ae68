import { operation } from '../operation.ts'

/** Ends the session and releases everything that it holds. */
export const sessionClose = operation({
  code: 18,
  name: 'session.close',
  kind: 'command',
  role: 'client',
  scope: 'public',
  doc: 'Ends the session and releases everything that it holds, without lock-delay. The answer comes when all of it is free.',
  fields: {},
  result: {},
  example: {},
  exampleResult: {},
})
