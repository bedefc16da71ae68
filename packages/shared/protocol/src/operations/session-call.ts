import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { bytes, integer } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { sessionId } from './shapes.ts'

/** Wraps and executes a command for a session that is not bound to a connection (see `session.begin`). */
export const sessionCall = operation({
  code: 199,
  name: 'session.call',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  waits: true,
  doc: 'Sends a command of a session that belongs to no connection. The answer is the answer of that command. It counts as a heartbeat of the session. The ledger keeps the answer by `request` for some minutes: the same request with the same key gets the first answer, and if it still waits, it keeps its place. Another command with that key is refused with `idReused`.',
  fields: {
    session: sessionId,
    key: documented(
      bytes({ min: 0, max: limits.sessionKeySize }),
      'Key of the session. Members do not store it.',
    ),
    request: optional(
      bytes({ min: limits.sessionKeySize, max: limits.sessionKeySize }),
      'Random bytes that the caller makes for this command. Absent: it may be done twice.',
    ),
    command: documented(
      bytes({ min: 1, max: limits.frameSizeMax }),
      'The command, as the body of a frame; its id and its acks count for nothing.',
    ),
    leaseMs: byDefault(
      integer(0, limits.waitMaxMs),
      0,
      'The owner loses what it has if no command of it comes for this time. 0 = the lease that it has, if any. A lease does not get shorter while its owner holds or waits for something.',
    ),
  },
  result: {},
  example: {
    session: 18,
    key: Uint8Array.from({ length: 16 }, (_, i) => i),
    request: Uint8Array.from({ length: 16 }, (_, i) => 16 + i),
    command: Uint8Array.of(0x94, 38, 0, 0x90, 0xa2, 0x75, 0x31),
  },
  exampleResult: {},
})
