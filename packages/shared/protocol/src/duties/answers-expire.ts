import { duty } from '../operation.ts'
import { count } from '../schema/scalars.ts'
import { documented } from '../schema/schema.ts'

export const answersExpire = duty({
  code: 284,
  name: 'answers.expire',
  doc: 'Sessions without a connection forget the answers whose time is over, as they do at their next command.',
  fields: { max: documented(count, 'After this many answers, no further session is visited.') },
  result: {},
  example: { max: 10_000 },
  exampleResult: {},
})
