import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { boolean, count, integer, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { about, grant, grantStatus, seatFields, unit } from './license-shapes.ts'
import { token } from './shapes.ts'

/** Takes or extends a seat: a license that belongs to a user's name for a time, and to no program. */
export const seatAcquire = operation({
  code: 107,
  name: 'seat.acquire',
  kind: 'command',
  role: 'client',
  scope: 'namespace',
  doc: 'Takes a license for a user for a time, or sets the time of that seat anew. The seat outlives the session: any session of the same namespace and installation type extends or ends it, with the same feature, product, module, user, group, company and host. It never waits, and is refused like `license.checkout`.',
  fields: {
    ...seatFields,
    durationMs: documented(
      integer(limits.seatMinMs, limits.seatMaxMs),
      'The seat ends after this time from now.',
    ),
    about,
  },
  result: {
    grant,
    product: count,
    status: grantStatus,
    units: documented(count, 'Units that count for this consumer now; 0 if nothing is counted.'),
    unit,
    token,
    isNew: documented(boolean, 'False: the user had the seat already, and keeps its grant.'),
    limitedBy: optional(
      word,
      'Why the seat cannot be extended beyond `latestEndMs`: `expired`, `restricted`, `notInContract`, `exhausted`, `metricExceeded` or `notAssigned`. Absent: it has no such limit.',
    ),
    latestEndMs: optional(
      count,
      "The leader's wall clock at which the seat ends at the latest, while `limitedBy` holds.",
    ),
  },
  example: { product: 4_000, user: 'ana', group: 'sales', durationMs: 1_800_000 },
  exampleResult: { grant: 812, product: 4_000, status: 'inUse', units: 1, unit: 7, token: 44, isNew: true },
})
