import { operation } from '../operation.ts'
import { boolean, count, name } from '../schema/scalars.ts'
import { optional } from '../schema/schema.ts'

/**
 * Changes the settings of a sequence that only an administrator may change. The definitions that clients send do not
 * affect these settings.
 */
export const sequenceConfigure = operation({
  code: 178,
  name: 'sequence.configure',
  kind: 'command',
  role: 'admin',
  scope: 'namespace',
  doc: 'Changes a setting of a sequence that only an administrator may change.',
  fields: {
    name,
    jumpMax: optional(
      count,
      'How many numbers `ensureAtLeast` may skip at once. 1,000 for a sequence that was never configured. Absent: as before.',
    ),
    chained: optional(
      boolean,
      'Each document has the hash of the one before: one reservation is open at a time, and `sequence.link` confirms it. Absent: as before.',
    ),
    mustFile: optional(
      boolean,
      'The gaps of the sequence must be declared to the tax authority by the 10th of the next month. Late ones are reported as a warning. Absent: as before.',
    ),
    dismissWarnings: optional(
      boolean,
      'Ends the present `lateStart` and `ignoredSettings` of its counters: see `sequence.list`. At a center, also ends its conflicts in `site.check`.',
    ),
  },
  result: {},
  example: { name: 'nf', jumpMax: 50_000 },
  exampleResult: {},
})
