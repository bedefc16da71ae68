import { operation } from '../operation.ts'
import { declaration, memberId } from './shapes.ts'

export const memberDeclare = operation({
  code: 142,
  name: 'member.declare',
  kind: 'admin',
  role: 'admin',
  scope: 'cluster',
  doc: 'Sets the place of a member, whether it is a witness, and whether it is the preferred leader. A field that is absent keeps its value.',
  fields: { id: memberId, ...declaration },
  result: {},
  example: { id: 1, place: 'room-a', preferred: true },
  exampleResult: {},
})
