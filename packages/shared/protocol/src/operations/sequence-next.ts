import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { readField, readOptional } from '../schema/containers.ts'
import { count, integer, name, word } from '../schema/scalars.ts'
import { byDefault, optional } from '../schema/schema.ts'
import { omitted, owner, scope, sequenceSpec, value } from './shapes.ts'

const blockSize = byDefault(
  integer(1, limits.sequenceCountMax),
  1,
  'More than 1 is possible only for fast sequences.',
)
const spec = optional(sequenceSpec, 'Definition for a sequence that does not exist yet.')
const seed = optional(
  value,
  'Largest value in use. A new counter starts after it, unless the scope names no period and the value is known from an earlier one. Zero means the start of the sequence. A counter that began without a seed refuses one above its last number.',
)

/** Issues the next value of a sequence, or a block of consecutive values. */
export const sequenceNext = operation({
  code: 65,
  name: 'sequence.next',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Issues the next value, or the next block of values.',
  fields: { owner, name, scope, count: blockSize, spec, seedIfAbsent: seed, omitted },
  result: { first: value, last: value, count, prefix: word, period: word },
  example: { owner: 'u1', name: 'order', scope: { company: '01', branch: '0101' } },
  exampleResult: { first: '000124', last: '000124', count: 1, prefix: '', period: '' },
  build: (reader) => {
    const who = readField(reader, owner)
    const which = readField(reader, name)
    const where = readField(reader, scope)
    const many = readField(reader, blockSize)
    const definition = readOptional(reader, spec)
    const largest = readOptional(reader, seed)
    const unstated = readOptional(reader, omitted)
    return {
      op: 'sequence.next',
      owner: who,
      name: which,
      scope: where,
      count: many,
      ...(definition !== undefined && { spec: definition }),
      ...(largest !== undefined && { seedIfAbsent: largest }),
      ...(unstated && { omitted: unstated }),
    }
  },
  buildResult: (reader) => ({
    first: readField(reader, value),
    last: readField(reader, value),
    count: readField(reader, count),
    prefix: readField(reader, word),
    period: readField(reader, word),
  }),
})
