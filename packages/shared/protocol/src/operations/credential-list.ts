import { operation } from '../operation.ts'
import { struct } from '../schema/containers.ts'
import { name, text, word } from '../schema/scalars.ts'
import { documented, optional } from '../schema/schema.ts'
import { clientName, credentialExample, credentialFields } from './credential-shapes.ts'
import { limit, many, wallMs } from './shapes.ts'

const credential = struct({
  ...credentialFields,
  atMs: documented(wallMs, 'When it came into the list.'),
  state: documented(
    word,
    "`valid`, `ended`, `revoked`, `notConfigured` (a token that the leader's configuration does not have), or `otherAuthority` (the leader no longer accepts the authority that signed it).",
  ),
})

const client = struct({
  name: clientName,
  credentials: many(credential),
  revocation: optional(
    struct({ atMs: wallMs, by: word, reason: text({ max: 1_024 }) }),
    'The last revocation of the whole name. What is not in `credentials` is refused.',
  ),
})

/** Lists the clients' certificates and tokens that the cluster has recorded, including the revoked ones. */
export const credentialList = operation({
  code: 214,
  name: 'credential.list',
  kind: 'read',
  role: 'admin',
  scope: 'cluster',
  doc: 'The certificates and tokens that were recorded, revoked, or shown to a leader, in the order of their names.',
  fields: { after: optional(name, "The last page's `next`."), limit },
  result: { clients: many(client), next: optional(name) },
  example: { limit: 20 },
  exampleResult: {
    clients: [
      {
        name: 'appserver-1',
        credentials: [{ ...credentialExample, atMs: 1_795_262_400_000, state: 'revoked' }],
        revocation: { atMs: 1_795_348_800_000, by: 'ana, tranca@ws-13, 10.0.0.9:51324', reason: 'stolen' },
      },
    ],
  },
})
