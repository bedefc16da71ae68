import { map } from '../schema/containers.ts'
import { clusterOnly, ofSequence, owned } from '../schema/ownership.ts'
import { boolean, count, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { many } from './shapes.ts'

const stopFields = {
  service: documented(word, '`numbers`, `locks` or `licenses`.'),
  cause: documented(
    word,
    'The cause with which requests are refused, `diskFull`, `leaseEnded` at a site, `numberFails` if the next number keeps coming back, or `counterMissing`: the restored data lacks the counter.',
  ),
  isTotal: documented(boolean, 'It stops the service for everybody.'),
  sinceMs: optional(count, 'Wall clock of its beginning, or of the first refusal that this leader saw.'),
  count: optional(count, 'How many counters it stops.'),
  of: optional(count, 'How many counters there are.'),
}

const refusedUsers = map({
  causes: many(
    map({
      cause: word,
      users: count,
      sinceMs: documented(count, 'Wall clock of the first of these refusals.'),
      programs: documented(count, 'How many programs asked for these users.'),
      otherHolders: documented(count, 'Those of `holders` who use none of these programs.'),
      otherGrantAgeMs: optional(count, 'Time since the last grant, if it went to none of these programs.'),
    }),
  ),
  holders: documented(count, 'Users who hold a license and were not refused. The count ends at 256.'),
})

/**
 * The leader's report on which services (numbers, locks, licenses) are stopped, and why. It names no sequence, product
 * or client, because `/readyz` shows it without authentication.
 */
export const serviceReport = optional(
  map({
    hasKey: documented(boolean, 'A license key is installed.'),
    stops: many(map(stopFields)),
    refusedUsers: optional(
      refusedUsers,
      'Users of production who were refused a license since the last grant, and would be refused again. A full product does not count.',
    ),
    siteDuplicates: optional(
      count,
      'Counters whose numbers two places have issued, or are about to: see `site.check`.',
    ),
    lateLeases: optional(count, 'Leases of sites that were not renewed in time: see `site.check`.'),
  }),
  'At a leader that serves: what it refuses until somebody acts.',
)

export const namedStop = map({
  ...stopFields,
  counters: optional(
    many(
      owned(
        map({
          namespace: word,
          name: word,
          company: word,
          branch: word,
          period: word,
          value: optional(word, 'With `numberFails`: the number.'),
        }),
        ofSequence,
      ),
    ),
  ),
  products: optional(many(word)),
  clients: optional(clusterOnly(many(word)), 'Programs that were refused.'),
})
