import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list, struct } from '../schema/containers.ts'
import { count, name, oneOf } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { databaseId } from './database-shapes.ts'
import { documentKey, owner, reason, settledScope, value } from './shapes.ts'

/**
 * Confirms or rolls back many reserved numbers in one request, or marks them as in doubt (their documents are being
 * sent).
 */
export const sequenceSettle = operation({
  code: 170,
  name: 'sequence.settle',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Does `sequence.confirm`, `sequence.rollback` or `sequence.depart` for many numbers of one counter. A number for which that would be refused stays as it is. These rollbacks do not count as failures of their numbers.',
  fields: {
    owner,
    name,
    scope: settledScope,
    action: oneOf('confirm', 'rollback', 'depart'),
    numbers: list(struct({ value, id: documented(count, 'Id of the reservation.') }), {
      min: 1,
      max: limits.numbersPerRequestMax,
    }),
    evidence: optional(reason, 'As in `sequence.rollback`.'),
    database: optional(databaseId, 'As in `sequence.rollback`.'),
    document: byDefault(documentKey, '', 'As in `sequence.depart`.'),
  },
  result: {
    settled: documented(
      count,
      'How many of the numbers are now as the request wants. If that is not all, send the request for each number: its answer has the cause.',
    ),
  },
  example: {
    owner: 'u1',
    name: 'nf',
    scope: { company: '01', branch: '0101', period: '2026' },
    action: 'confirm',
    numbers: [
      { value: '000100', id: 5_012 },
      { value: '000101', id: 5_013 },
    ],
  },
  exampleResult: { settled: 2 },
})
