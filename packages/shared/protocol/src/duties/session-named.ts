import { duty } from '../operation.ts'
import { many, sessionId } from '../operations/shapes.ts'
import { word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'

/**
 * The Raft log command that records the identity of a session's client (credential, client name and address). The
 * leader writes it ahead of the session's first command for which the ledger stores an author.
 */
export const sessionNamed = duty({
  code: 235,
  name: 'session.named',
  doc: 'Tells who speaks for a session, before its first command of an administrator or a key user, and before it reports a metric or for a site.',
  fields: {
    session: sessionId,
    by: documented(word, 'The certificate or token, the client, and its address.'),
    namespaces: optional(
      many(word),
      'The patterns to which its credential is limited. Absent: it may use all namespaces.',
    ),
  },
  result: {},
  example: { session: 17, by: 'ana, tranca@ws-13, 10.0.0.9:51324' },
  exampleResult: {},
})
