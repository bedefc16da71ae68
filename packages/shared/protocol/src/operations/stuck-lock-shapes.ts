import { map } from '../schema/containers.ts'
import { owned } from '../schema/ownership.ts'
import { count, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { holder, many, waiter } from './shapes.ts'

const stuckLock = map({
  namespace: word,
  name: word,
  holder: documented(holder, 'The oldest holder.'),
  holderCount: count,
  heldMs: documented(count, 'How long that holder has had it.'),
  waitedMs: optional(
    count,
    'How long requests have waited for that holder, also if they gave up and came again. Absent: it is stuck because it refuses requests.',
  ),
  queued: documented(count, 'Requests that wait now.'),
  waiters: documented(many(waiter), 'The first of them.'),
  missed: optional(
    map({
      count,
      ageMs: documented(count, 'Time since the last one.'),
      last: documented(many(map({ client: word, owner: word })), 'Who sent the last ones.'),
    }),
    'Requests that were refused or gave up because of that holder, as far as this member has seen them.',
  ),
  more: optional(
    map({
      count,
      names: optional(many(word), 'All of them. Absent: they are too many.'),
      tokens: optional(many(count), 'The fencing token for each of `names`.'),
    }),
    'The further stuck locks of the same session and owner.',
  ),
})

export const stuckLocks = optional(
  map({
    count: documented(count, 'The locks of at most 100 holders in each namespace are counted.'),
    locks: documented(
      many(owned(stuckLock, ({ namespace, name }) => ({ namespace, kind: 'lock', name }))),
      'One for each of up to ten holders, the longest wait first.',
    ),
  }),
  'At the leader: locks whose holder has kept others out for a long time, as far as the caller may see them.',
)
