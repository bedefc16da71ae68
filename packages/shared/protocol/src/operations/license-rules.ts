import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { count, integer } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { rules } from './license-shapes.ts'

/** Replaces all of the administrator's license rules atomically. */
export const licenseRules = operation({
  code: 92,
  name: 'license.rules',
  kind: 'command',
  role: 'admin',
  scope: 'cluster',
  doc: 'Replaces all rules in one step. The new rules also apply to existing grants.',
  fields: {
    rules,
    version: documented(count, 'The current version + 1. If another change was faster: `versionDiffers`.'),
    usageDays: optional(
      integer(0, limits.usageDaysMax),
      'Days for which usage and denials are kept. 0 keeps none. Older records are deleted at once. Absent: no change.',
    ),
  },
  result: { version: count, ended: documented(count, 'Number of grants that the new rules ended.') },
  example: {
    rules: [
      { kind: 'reserve', product: 4_000, subject: { type: 'group', value: 'finance' }, amount: 5 },
      { kind: 'idle', product: 0, subject: { type: 'all', value: '' }, ms: 3_600_000 },
    ],
    version: 3,
    usageDays: 60,
  },
  exampleResult: { version: 3, ended: 0 },
})
