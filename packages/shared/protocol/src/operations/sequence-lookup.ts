import { operation } from '../operation.ts'
import { count, name, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { databaseId } from './database-shapes.ts'
import {
  documentKey,
  filledScope,
  namespaceAsked,
  reason,
  scope,
  sessionId,
  value,
  wallMs,
} from './shapes.ts'

/** Returns the state of one number of a sequence, such as reserved, confirmed or free. */
export const sequenceLookup = operation({
  code: 75,
  name: 'sequence.lookup',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'The state of one number, and who has changed it, and when. The cluster remembers only the last settled numbers.',
  fields: { namespace: namespaceAsked, name, scope, value },
  result: {
    name,
    scope: filledScope,
    value,
    state: documented(
      word,
      '`neverIssued`, `reserved`, `inDoubt`, `confirmed`, `free` (given back, and issued again next), `gap`, or `issued` (a fast sequence). `confirmed` and `issued` also stand for numbers that were in use before the counter began.',
    ),
    id: optional(count, 'Id of the reservation.'),
    session: optional(sessionId),
    client: optional(word),
    owner: optional(word),
    atMs: optional(wallMs),
    document: optional(documentKey),
    reason: optional(reason, 'Of a gap, or the evidence with which the number was given back.'),
    missingIn: optional(databaseId, 'The number is confirmed, but the table of this database has lost it.'),
    beganAt: optional(
      value,
      'The counter began at this larger number, so the cluster has not issued this one.',
    ),
  },
  example: {
    namespace: 'producao',
    name: 'nf',
    scope: { company: '01', branch: '0101', period: '2026' },
    value: '000100',
  },
  exampleResult: {
    name: 'nf',
    scope: { company: '01', branch: '0101', period: '2026' },
    value: '000100',
    state: 'confirmed',
    id: 5_012,
    session: 17,
    client: 'appserver-1',
    owner: 'u1',
    atMs: 1_795_262_400_000,
  },
})
