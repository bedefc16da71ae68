import { operation } from '../operation.ts'
import { count, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { removalFields } from './removal-shapes.ts'
import { after, cursor, wallMs } from './shapes.ts'

/**
 * Deletes one batch of the sequences or counters that `sequence.close` has closed. This is the last step of removing
 * them.
 */
export const sequenceRemove = operation({
  code: 169,
  name: 'sequence.remove',
  kind: 'command',
  role: 'admin',
  scope: 'namespace',
  doc: 'Removes one batch of what `sequence.close` has closed. Store the records of `sequence.removal` between the two, and repeat this until `next` is absent. It is refused with `removalRefused` at an obstacle, and if the records are out of date.',
  fields: {
    ...removalFields,
    revision: documented(count, 'From `sequence.close`.'),
    closedMs: documented(wallMs, 'From `sequence.close`.'),
    digest: documented(
      word,
      'SHA-256 of the stored records, in small hexadecimal digits. `tranca audit` confirms it later.',
    ),
    after,
  },
  result: { counters: documented(count, 'How many this batch has removed.'), next: optional(cursor) },
  example: {
    name: 'nf',
    before: '2020',
    revision: 5_120,
    closedMs: 1_795_262_400_000,
    digest: '44136fa355b3678a1146ad16f7e8649e94fb4fc21fe77e8310c060f61caaff8a',
  },
  exampleResult: { counters: 12 },
})
