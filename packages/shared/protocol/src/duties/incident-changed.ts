import { duty } from '../operation.ts'
import { findingDetail, incidentKey } from '../operations/history-shapes.ts'
import { count, oneOf, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'

/**
 * The Raft log command that records in the history that an incident (a fault) has begun, ended or changed. A step that
 * is already recorded changes nothing, so any leader may repeat the command.
 */
export const incidentChanged = duty({
  code: 278,
  name: 'incident.changed',
  doc: 'Records in the history that a fault has begun or ended.',
  fields: {
    step: documented(
      oneOf('began', 'ended', 'closed', 'interrupted', 'revised'),
      'An incident that has ended may begin again until it is closed. `interrupted`: it began after the previous entry, and ends now. `revised`: more is known of it.',
    ),
    incident: incidentKey,
    ageMs: optional(count, 'Time since the step. Absent: none; for `interrupted`, since the previous entry.'),
    kind: optional(word, 'Of the line that closes it.'),
    name: optional(word),
    value: optional(word),
    reason: optional(word),
    namespace: optional(word),
    detail: optional(findingDetail),
  },
  result: {},
  example: { step: 'began', incident: 'member 2', ageMs: 2_000, kind: 'absence.ended', name: 'n2' },
  exampleResult: {},
})
