import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { type Ownership, owned, ownershipOfEvent, PUBLIC, WHOLE_CLUSTER } from '../schema/ownership.ts'
import { boolean, count, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { delivery, findingDetail, incidentKey } from './history-shapes.ts'
import { limit, many, wallMs } from './shapes.ts'

const line = struct({
  id: documented(
    count,
    'Grows by one from line to line. After a restore it continues from the restored state.',
  ),
  atMs: wallMs,
  kind: documented(word, 'See *Kinds of history lines*.'),
  name: word,
  by: documented(
    word,
    'The certificate or token that asked for it, the client, and its address; empty: nobody.',
  ),
  value: word,
  reason: word,
  namespace: optional(word, 'Of the lock, semaphore, sequence or grant.'),
  count: optional(count, 'The line stands for so many equal events. Absent: one.'),
  sinceMs: optional(count, 'When the first of them happened, if that was earlier than `atMs`.'),
  incarnation: optional(word, 'Each restore changes it. With `id` it names the line for ever.'),
  incident: optional(incidentKey, 'Equal in the lines about the same fault.'),
  untilMs: optional(count, 'When the incident ended. It began at `sinceMs`.'),
  detail: optional(findingDetail, 'The finding as JSON, with its `topic` and `values`.'),
})

/**
 * The kinds of history lines that every caller may read. They are about the members and the license contract, and name
 * no client or user.
 */
const PUBLIC_KINDS =
  /^((leader|member|absence|service|hardlock|policy)\..*|cluster\.restored|license\.(key|keyInForce|activated|extraUnits|vendorKey|released|rules|requested))$/
/**
 * The kinds of history lines that need the right to all namespaces. They name clients, users or sites, but no lock,
 * record code, semaphore or sequence.
 */
const CLUSTER_KINDS = /^(cluster|license|site)\./

function ownershipOfLine(view: ReturnType<typeof line.read>): Ownership {
  // A history line about a finding (a problem that a health check found) may name any lock or sequence of its
  // namespace. So the caller needs the right to all locks, or to all sequences, of that namespace.
  if (view.namespace !== undefined && view.kind.startsWith('finding.'))
    return { namespace: view.namespace, kind: /lock/i.test(view.name) ? 'lock' : 'sequence' }
  if (view.namespace !== undefined) return ownershipOfEvent(view)
  if (PUBLIC_KINDS.test(view.kind)) return PUBLIC
  return CLUSTER_KINDS.test(view.kind) ? WHOLE_CLUSTER : { hasAnyName: true }
}

/** Lists the cluster's history (audit trail): its events and the actions of administrators, the latest first. */
export const historyList = operation({
  code: 188,
  name: 'history.list',
  kind: 'read',
  role: 'monitor',
  scope: 'namespace',
  doc: 'What happened to the cluster and what administrators did, the latest first. The last thousand lines are kept, and those that wait for their target. A client that `access.rights` limits gets only the lines that it may read, so a page may be empty and still have a `next`.',
  fields: {
    after: optional(count, "The last page's `next`."),
    limit,
    timeline: optional(boolean, 'Also answer `open`, and the older lines that are kept.'),
    withoutIncidents: optional(boolean, 'Leave out the lines that have an `incident`.'),
  },
  result: {
    lines: many(owned(line, ownershipOfLine)),
    next: optional(count),
    delivery: optional(delivery, 'Absent: there is no target.'),
    open: optional(
      many(owned(line, ownershipOfLine)),
      'On the first page: the incidents whose last line is not written yet, with id 0.',
    ),
    wholeFrom: optional(count, 'With `timeline`: no line is missing from this id on.'),
  },
  example: { limit: 20 },
  exampleResult: {
    lines: [
      {
        id: 7,
        atMs: 1_795_262_400_000,
        kind: 'member.drained',
        name: 'n2',
        by: 'ana, tranca@ws-13, 10.0.0.9:51324',
        value: '7200000',
        reason: '',
      },
    ],
  },
})
