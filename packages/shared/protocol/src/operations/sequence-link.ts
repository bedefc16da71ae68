import { operation } from '../operation.ts'
import { name } from '../schema/scalars.ts'
import { hash, owner, reservationId, settledScope, value } from './shapes.ts'

/**
 * Confirms a number of a chained sequence (in which each document contains the hash of the previous one), and stores
 * the hash of the number's document.
 */
export const sequenceLink = operation({
  code: 183,
  name: 'sequence.link',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Confirms a number of a chained sequence, as `sequence.confirm` does, and keeps the hash of its document. The next `sequence.reserve` answers it as `previous`.',
  fields: { owner, name, scope: settledScope, value, id: reservationId, hash },
  result: { value },
  example: {
    owner: 'u1',
    name: 'ft',
    scope: { company: '01', branch: '' },
    value: '000100',
    id: 5_012,
    hash: 'mYJEv4iGwLcnQbRD7dPs2uD1mX08XjXIKcGg3GEHmwMhmmGYusffIJjTdSITLX',
  },
  exampleResult: { value: '000100' },
})
