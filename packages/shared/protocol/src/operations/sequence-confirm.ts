import { operation } from '../operation.ts'
import { readField, readOptional } from '../schema/containers.ts'
import { name } from '../schema/scalars.ts'
import { owner, reservationId, settledScope, value } from './shapes.ts'

/** Confirms a reserved number of a sequence as permanently used. */
export const sequenceConfirm = operation({
  code: 67,
  name: 'sequence.confirm',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Confirms a reserved number, or a number in doubt. The number is then used permanently. A late confirmation is refused. With the id, a repeated confirmation gets the same answer.',
  fields: { owner, name, scope: settledScope, value, id: reservationId },
  result: { value },
  example: {
    owner: 'u1',
    name: 'nf',
    scope: { company: '01', branch: '0101', period: '2026' },
    value: '000100',
    id: 5_012,
  },
  exampleResult: { value: '000100' },
  build: (reader) => {
    const number = {
      op: 'sequence.confirm' as const,
      owner: readField(reader, owner),
      name: readField(reader, name),
      scope: readField(reader, settledScope),
      value: readField(reader, value),
    }
    const id = readOptional(reader, reservationId)
    return id === undefined ? number : { ...number, id }
  },
  buildResult: (reader) => ({ value: readField(reader, value) }),
})
