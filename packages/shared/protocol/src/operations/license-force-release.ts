import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { boolean, count, integer } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { grant } from './license-shapes.ts'
import { seen } from './seen.ts'
import { reason } from './shapes.ts'

/** Takes a license unit away from its holder by force. */
export const licenseForceRelease = operation({
  code: 89,
  name: 'license.forceRelease',
  kind: 'command',
  role: 'keyUser',
  scope: 'namespace',
  doc: 'Ends a grant and all other grants that share its unit. For some time the same consumer is refused with `coolDown`. For a credential that is limited to namespaces, both apply only there.',
  fields: {
    grant,
    coolDownMs: byDefault(
      integer(0, limits.coolDownMaxMs),
      0,
      'How long the consumer is refused the unit; 0 = not at all.',
    ),
    reason,
    seen: seen(
      struct({ grants: count, latest: grant }),
      'How many grants share the unit, and the largest of their ids. No other grant may have joined them.',
    ),
  },
  result: {
    ended: documented(count, 'How many grants ended.'),
    staysInUse: optional(boolean, 'The same consumer still has the unit in a namespace of others.'),
  },
  example: { grant: 812, coolDownMs: 60_000, reason: 'left for the day' },
  exampleResult: { ended: 2 },
})
