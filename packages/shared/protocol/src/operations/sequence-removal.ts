import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { boolean, count, name, text } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { removalFields } from './removal-shapes.ts'
import { after, cursor, many, namespaceAsked, sessionId, wallMs } from './shapes.ts'

/** Previews which sequences, counters and records `sequence.remove` would delete. */
export const sequenceRemoval = operation({
  code: 167,
  name: 'sequence.removal',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'One page of what `sequence.remove` would take away. Add up the counts of all pages. It is refused with `removalRefused` at the first obstacle.',
  fields: {
    namespace: namespaceAsked,
    ...removalFields,
    withRecords: byDefault(boolean, false, 'Also the records for an auditor.'),
    session: optional(sessionId, 'The session that will remove the tenant. It is no obstacle.'),
    after,
  },
  result: {
    sequences: documented(
      count,
      'Sequences with such a name. With `before` or `scope` they stay, and with `before` only those with periods count.',
    ),
    counters: count,
    gaps: documented(count, 'Gap records.'),
    semaphores: count,
    databases: count,
    names: documented(many(name), 'The first few sequences that go, or that lose a counter.'),
    drawnMs: optional(wallMs, 'When a gapless counter of this page last issued a new number.'),
    state: documented(
      text({ max: 16, plain: true }),
      '`open`: `sequence.close` has not covered this. `closed`: it has, and the removal is not finished. `removed`: it is.',
    ),
    records: documented(text({ max: limits.reportSizeMax }), 'Lines of JSON; empty without `withRecords`.'),
    next: optional(cursor),
  },
  example: { namespace: 'producao', name: 'nf', before: '2020' },
  exampleResult: {
    sequences: 1,
    counters: 12,
    gaps: 3,
    semaphores: 0,
    databases: 0,
    names: ['nf'],
    state: 'open',
    records: '',
  },
})
