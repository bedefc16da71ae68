import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { dictionary, free } from '../schema/free.ts'
import { bytes, count, oneOf, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { sessionId } from './shapes.ts'

/** Returns the state (unknown, waiting, done or refused) of a command that was sent with `session.call`. */
export const requestGet = operation({
  code: 202,
  name: 'request.get',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'The state of a command that was sent with `session.call`, by its key. It changes nothing.',
  fields: {
    session: sessionId,
    key: documented(bytes({ min: 0, max: limits.sessionKeySize }), 'Key of the session.'),
    request: documented(
      bytes({ min: limits.sessionKeySize, max: limits.sessionKeySize }),
      'Key of the command.',
    ),
  },
  result: {
    state: documented(
      oneOf('unknown', 'waiting', 'done', 'refused'),
      '`unknown`: it never came, or its answer is no longer kept.',
    ),
    result: optional(dictionary(free), 'The result of the command, or the detail of the refusal.'),
    cause: optional(word, 'Cause of the refusal.'),
    id: optional(count, 'Only while it waits: its id for `request.cancel`.'),
  },
  example: {
    session: 18,
    key: Uint8Array.from({ length: 16 }, (_, i) => i),
    request: Uint8Array.from({ length: 16 }, (_, i) => 16 + i),
  },
  exampleResult: { state: 'done', result: { token: 42, counts: [1] } },
})
