import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { boolean, count, name, oneOf, word } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import {
  after,
  cursor,
  filledScope,
  heldFrom,
  limit,
  many,
  namespaceAsked,
  prefix,
  sequenceSpec,
  total,
  value,
} from './shapes.ts'

const summary = struct({
  name,
  scope: filledScope,
  spec: sequenceSpec,
  last: optional(value),
  next: value,
  free: count,
  reserved: documented(count, 'How many numbers are reserved.'),
  gaps: count,
  heldFrom,
  inDoubt: byDefault(count, 0, 'Numbers in doubt: see `sequence.inDoubt`.'),
  left: optional(count, 'How many numbers come after the last one.'),
  capacity: optional(count, 'How many numbers the width allows.'),
  mustFile: optional(
    boolean,
    'Its gaps must be declared to the tax authority in time. False: a person has said that they need not be.',
  ),
  stranded: optional(count, 'How many of the free numbers no document will get: see `sequence.gaps`.'),
  setAside: optional(
    struct({ count, value, id: count }),
    'How many numbers are set aside, and the smallest one with its id: see `sequence.inDoubt`.',
  ),
  isFailing: optional(boolean, 'Its next number is rolled back again and again.'),
  passedOver: optional(
    struct({ count, value }),
    'How many free numbers keep failing and are offered only now and then, and the smallest one.',
  ),
  first: optional(value, 'Only of a period that began after `start`: its first number.'),
  seeds: optional(many(value), 'Only of a period: the last seeds that programs have sent with their draws.'),
  lateStart: optional(
    struct({ from: value, to: value }),
    'The counter began after these numbers, perhaps by a seed of an earlier period. `sequence.gap` accepts them.',
  ),
  ignoredSettings: optional(
    many(struct({ field: word, have: word, want: word, client: word })),
    'Fields in the `spec` of recent draws that differ from the definition in force.',
  ),
})

/** Lists the counters of the sequences, sorted by name. */
export const sequenceList = operation({
  code: 77,
  name: 'sequence.list',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'Counters of sequences, in the order of their names.',
  fields: {
    namespace: namespaceAsked,
    prefix,
    after,
    limit,
    only: optional(
      oneOf('gaps', 'held', 'attention'),
      '`gaps`: counters with gap records or stranded numbers. `held`: with `heldFrom`. `attention`: used to 90 %, failing, with `lateStart` or `ignoredSettings`, with stranded numbers or ones that are set aside or passed over, or with a gap that must still be declared.',
    ),
  },
  result: { sequences: many(summary), next: optional(cursor), total },
  example: { namespace: 'producao', prefix: 'nf' },
  exampleResult: {
    sequences: [
      {
        name: 'nf',
        scope: { company: '01', branch: '0101', period: '2026' },
        spec: {
          kind: 'gapless',
          digits: 'decimal',
          width: 9,
          prefix: 'A',
          start: '000000001',
          reset: 'year',
        },
        next: '000000001',
        free: 0,
        reserved: 0,
        gaps: 0,
      },
    ],
  },
})
