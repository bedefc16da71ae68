import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { list } from '../schema/containers.ts'
import { boolean, count, text } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { prefix } from './shapes.ts'

/** Starts a watch: a subscription to the ledger's events, from the current revision or from a given one. */
export const watchStart = operation({
  code: 114,
  name: 'watch.start',
  kind: 'local',
  role: 'monitor',
  scope: 'namespace',
  doc: 'Asks for events. If the node no longer has the first revision, it refuses with `compacted`. If the revision does not exist yet, it refuses with `futureRevision`; a node that is behind refuses with `notLeader`.',
  fields: {
    namespace: documented(
      text({ max: limits.nameSizeMax, plain: true }),
      'Environment; empty = only the events of the cluster itself.',
    ),
    kinds: byDefault(
      list(text({ min: 1, max: 64, plain: true }), { max: limits.watchKindsMax }),
      [],
      'Kinds of events; none = all. If the node knows none of the given kinds, it refuses with `invalid`.',
    ),
    prefix,
    fromRevision: optional(count, 'First revision that the client wants; absent = from now on.'),
    progress: optional(boolean, 'True: the node also sends `watchProgress`.'),
  },
  result: {
    watch: documented(count, 'Number of the watch on this connection.'),
    revision: documented(count, 'The watch sends the events after this revision.'),
  },
  example: { namespace: 'producao', kinds: ['lock.granted'], prefix: 'SA1' },
  exampleResult: { watch: 1, revision: 5_000 },
})
