import { operation } from '../operation.ts'
import { boolean, name, oneOf } from '../schema/scalars.ts'
import { optional } from '../schema/schema.ts'
import { databaseId } from './database-shapes.ts'
import { owner, reason, reservationId, settledScope, value } from './shapes.ts'

/** Rolls back the reservation of a number, so that the sequence can issue the number again. */
export const sequenceRollback = operation({
  code: 68,
  name: 'sequence.rollback',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Gives a reserved number back. The sequence issues it again before the counter moves. A number in doubt needs evidence that its document is not valid. With the id, a repeated rollback gets the same answer.',
  fields: {
    owner,
    name,
    scope: settledScope,
    value,
    id: reservationId,
    evidence: optional(
      reason,
      'For a number in doubt: what proves that no document has it, for example the answer of the tax authority. For a reserved number, `duplicateKey` says that it has violated a unique key of the number, so it is passed over if that is repeated.',
    ),
    database: optional(
      databaseId,
      'Id of the database that has recorded this reservation as aborted. For a number that was reserved with this `database` and has not departed, that is the evidence.',
    ),
    cause: optional(
      oneOf('other', 'keyViolated', 'numberStored'),
      'Why the document has failed. `numberStored`: the holder has found a stored document with this number, so it is set aside. `keyViolated`: a unique key, perhaps by this number. `other`: not the number.',
    ),
  },
  result: {
    value,
    held: optional(
      boolean,
      'The table of `database` went back in time, and may have lost this number. So it stays in doubt, with the document `databaseBehind`.',
    ),
  },
  example: {
    owner: 'u1',
    name: 'nf',
    scope: { company: '01', branch: '0101', period: '2026' },
    value: '000100',
    id: 5_012,
    evidence: 'tax authority: 217, not in the database',
  },
  exampleResult: { value: '000100' },
})
