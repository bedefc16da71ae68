import { duty } from '../operation.ts'
import { askedBy, declaration, memberId } from '../operations/shapes.ts'
import { boolean } from '../schema/scalars.ts'
import { optional } from '../schema/schema.ts'

export const memberDeclared = duty({
  code: 272,
  name: 'member.declared',
  doc: 'Stores what was declared of a member. A field that is absent keeps its value.',
  fields: {
    id: memberId,
    ...declaration,
    chosen: optional(
      boolean,
      'An administrator has made it the leader, although another member is preferred.',
    ),
    by: askedBy,
  },
  result: {},
  example: { id: 1, place: 'room-a', preferred: true, by: 'ana' },
  exampleResult: {},
})
