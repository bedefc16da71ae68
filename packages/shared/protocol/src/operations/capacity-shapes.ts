import { map } from '../schema/containers.ts'
import { type Ownership, ofSequence, owned, PUBLIC } from '../schema/ownership.ts'
import { boolean, count, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { many } from './shapes.ts'

interface Consumer {
  readonly namespace?: string
  readonly kind: string
}

function ofConsumer(_: unknown, { namespace = '' }: Consumer): Ownership {
  return { namespace }
}

function ofPattern(pattern: string, { namespace = '', kind }: Consumer): Ownership {
  return { namespace, kind: kind === 'counters' ? 'sequence' : kind.slice(0, -1), name: pattern.slice(0, -1) }
}

const consumer = map({
  namespace: optional(owned(word, ofConsumer), 'Absent: the caller may not see it.'),
  kind: documented(word, 'As in `memoryExceeded`.'),
  bytes: count,
  isRefused: documented(boolean, 'More of it is refused.'),
  count: optional(owned(count, ofConsumer), 'Of a kind with names: how many there are.'),
  pattern: optional(owned(word, ofPattern), 'How most of these names begin, followed by `*`.'),
  isGrowing: optional(boolean, 'It is listed for its growth, and need not be the largest.'),
})

const nearLimit = map({
  namespace: word,
  limit: documented(word, '`sessionsMax`, `doubtsMax`, `principalSessionsMax` or `principalLeasesMax`.'),
  count,
  max: count,
  principal: optional(
    word,
    'For a limit of a certificate or token: its name. `namespace` is the one that it used last.',
  ),
})

/** The schema of the report on how much of the members' memory the ledger uses, and which namespaces use most. */
export const capacity = map({
  usedBytes: documented(count, 'An estimate, which is the same on all members.'),
  budgetBytes: optional(count, 'What the fullest heap allows; absent: the heaps are not measured yet.'),
  heapBytes: optional(count, 'The size of that heap.'),
  members: documented(many(word), 'The members that have this heap, as far as this node has heard.'),
  largest: documented(
    many(owned(consumer, () => PUBLIC)),
    'What grows or takes most memory, the likely cause first. Empty while more than half of the budget is free.',
  ),
  removals: optional(
    many(owned(map({ namespace: word, name: word }), ofSequence)),
    'Removals that have begun and are not finished, if the caller may see them.',
  ),
  nearLimits: documented(
    many(nearLimit),
    'Namespaces and credentials that have reached 80 % of a limit, if the caller may see them.',
  ),
  ownHeap: optional(
    map({ liveBytes: count, maxBytes: count }),
    'The heap of this node without its garbage. It includes a monitor in the same process.',
  ),
})
