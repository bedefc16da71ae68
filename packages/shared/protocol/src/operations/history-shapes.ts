import { map } from '../schema/containers.ts'
import { count, text, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { wallMs } from './shapes.ts'

/** The schema of the progress report on the export of the history (audit trail) to an external log server. */
export const delivery = map({
  target: documented(word, 'Such as `tls://logs.example.com:6514`.'),
  format: word,
  sent: documented(count, 'Id of the last line that the target has taken.'),
  waiting: documented(count, 'Lines that it has not taken yet.'),
  uncounted: documented(count, 'Refusals that had no room for a line, and whose sum has none yet.'),
  failure: optional(map({ sinceMs: wallMs, reason: word }), 'The last attempt has failed.'),
  hole: optional(
    map({ atMs: wallMs, reason: documented(word, '`dropped` or `restored`.'), lines: word }),
    'The last time that lines were lost, as its line `history.hole` says it.',
  ),
})

/**
 * The key that identifies an incident (a fault) in the cluster's history. Its size limit is large enough for a key that
 * contains a namespace.
 */
export const incidentKey = text({ min: 1, max: 600 })

export const DETAIL_SIZE_MAX = 3_000
export const findingDetail = text({ max: DETAIL_SIZE_MAX })
