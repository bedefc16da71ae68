import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { count, name, oneOf } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { many, namespaceAsked, scope, value, wallMs } from './shapes.ts'

const run = struct({
  from: value,
  to: value,
  state: documented(
    oneOf('free', 'stranded', 'reserved', 'inDoubt', 'confirmed'),
    '`stranded`: free, but no document will get it; see `sequence.gaps`.',
  ),
  id: optional(count, 'Of a confirmed number: the id of its reservation.'),
  atMs: optional(wallMs, 'When it was confirmed.'),
  laterId: optional(count, 'Reservations from this id on were made after its confirmation.'),
})

/**
 * Lists the open and the recently confirmed numbers of a counter. Together with the counter's gap records, this gives
 * the state of every number.
 */
export const sequenceNumbers = operation({
  code: 185,
  name: 'sequence.numbers',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'The numbers of a counter that are open, or were confirmed recently, in ascending order. Each other number from `first` to `last` was confirmed earlier, or is in a gap record. Read `sequence.gaps` after the last page.',
  fields: {
    namespace: namespaceAsked,
    name,
    scope,
    sinceMs: optional(wallMs, 'Also lists the numbers that were confirmed at this time or later.'),
    after: optional(value, "The last page's `next`."),
  },
  result: {
    nowMs: wallMs,
    runs: many(run),
    next: optional(value),
    first: optional(
      value,
      'Where the counter began. Absent: the release that created it did not store that.',
    ),
    last: optional(value, 'Absent: there is no such counter.'),
    gaps: optional(count, 'How many gap records it has.'),
    forgottenMs: optional(wallMs, 'Confirmations up to this time may be missing in the list.'),
  },
  example: { namespace: 'producao', name: 'nf', scope: { company: '01', branch: '0101' } },
  exampleResult: {
    nowMs: 1_795_262_400_000,
    runs: [{ from: '000098', to: '000099', state: 'free' }],
    first: '000001',
    last: '000100',
  },
})
