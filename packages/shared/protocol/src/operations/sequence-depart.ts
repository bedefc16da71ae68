import { operation } from '../operation.ts'
import { count, name } from '../schema/scalars.ts'
import { byDefault, documented } from '../schema/schema.ts'
import { documentKey, owner, reservationId, settledScope, value } from './shapes.ts'

/**
 * Reports that the document with a reserved number is about to be sent out, for example to the tax authority. From then
 * on, the number is not reissued automatically.
 */
export const sequenceDepart = operation({
  code: 73,
  name: 'sequence.depart',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Call it before a document with a reserved number is sent, for example to the tax authority. From then on the number is in doubt: it does not return when its time is over or its owner ends. It ends with `sequence.confirm`, with `sequence.rollback` and evidence, or as a gap. If it is refused, do not send the document. To repeat it is not an error.',
  fields: {
    owner,
    name,
    scope: settledScope,
    value,
    id: reservationId,
    document: byDefault(documentKey, ''),
  },
  result: { value, id: documented(count, 'Id of the reservation. It stays the same.') },
  example: {
    owner: 'u1',
    name: 'nf',
    scope: { company: '01', branch: '0101', period: '2026' },
    value: '000100',
    id: 5_012,
    document: '35261212345678000195550010000001001000001005',
  },
  exampleResult: { value: '000100', id: 5_012 },
})
