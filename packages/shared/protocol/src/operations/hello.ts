import { limits } from '../limits.ts'
import { operation } from '../operation.ts'
import { roles } from '../roles.ts'
import { list, map } from '../schema/containers.ts'
import { boolean, count, integer, name, oneOf, text, word } from '../schema/scalars.ts'
import { byDefault, documented, optional } from '../schema/schema.ts'
import { leader, memberAddresses, memberId } from './shapes.ts'

const versionNumber = integer(1, 65_535)
const featureList = list(text({ min: 1, max: 64, plain: true }), { max: 64 })

const principal = map({
  name: documented(
    text({ max: limits.nameSizeMax, plain: true }),
    'Empty where the cluster asks for no credentials.',
  ),
  role: documented(oneOf(...roles), 'What it may do.'),
})

const behalf = map({
  name,
  role: oneOf(...roles),
  serial: optional(text({ max: 64, plain: true }), 'Serial number of the certificate that it has shown.'),
  certificate: optional(
    map({
      endMs: count,
      authority: text({ max: 64, plain: true }),
      idleMs: byDefault(count, 0),
      keyId: optional(text({ max: 64, plain: true }), 'As in `credential.record`.'),
    }),
    'When that certificate ends, the fingerprint of its authority, and how long ago the client last used it.',
  ),
})

const hi = map({
  min: documented(versionNumber, 'Oldest protocol version that the client speaks.'),
  max: documented(versionNumber, 'Newest protocol version that the client speaks.'),
  features: documented(byDefault(featureList, []), 'Features that the client knows.'),
  client: documented(name, 'Name of the client, shown to people.'),
  software: optional(text({ max: 128, plain: true }), 'Library and version.'),
  auth: optional(text({ max: limits.authSizeMax }), 'Token, if the cluster asks for one.'),
  relay: optional(
    boolean,
    'True: the client cannot reach the leader. A follower then relays this connection to the leader, if it can.',
  ),
  behalf: optional(
    behalf,
    'For whom a gateway speaks, with the feature `behalf`. Only members and administrators may speak for others.',
  ),
  from: optional(
    text({ max: 64, plain: true }),
    "The IP address of a gateway's caller, for the history. It counts only with the certificate of a member or an administrator.",
  ),
})

const welcome = map({
  version: documented(versionNumber, 'The version that both ends speak from now on.'),
  features: documented(byDefault(featureList, []), 'Features that the node knows.'),
  software: optional(word, "The node's version."),
  cluster: documented(word, 'Id of the cluster.'),
  node: memberId,
  name: documented(word, "The node's name."),
  role: documented(word, '`leader`, `follower`, `candidate` or `learner`.'),
  leader: optional(leader, 'Absent: the node knows no leader.'),
  term: optional(count, 'Term of that leader. Absent: there is none.'),
  incarnation: optional(word, 'Each restore changes it. Only terms of the same incarnation can be compared.'),
  draining: documented(byDefault(boolean, false), 'The node takes no new work.'),
  via: optional(
    memberId,
    'The follower that relays this connection. Absent: the client is connected to `node` itself.',
  ),
  members: documented(
    byDefault(memberAddresses, []),
    'Addresses at which the members serve clients, as far as the node knows.',
  ),
  limits: map({
    frameSizeMax: count,
    nameSizeMax: count,
    ttlMinMs: count,
    ttlMaxMs: count,
    outstandingMax: count,
  }),
  principal: optional(principal, 'Who the client is for the node.'),
  serverTimeMs: documented(count, "The node's wall clock, milliseconds since 1970. For people only."),
})

/**
 * The handshake, which must be the first request on a connection. The client sends the protocol versions that it
 * supports.
 */
export const hello = operation({
  code: 0,
  name: 'hello',
  kind: 'local',
  role: 'monitor',
  scope: 'public',
  doc: 'The first frame of a connection. If the versions have nothing in common, the node refuses with `unsupportedVersion` and closes.',
  fields: { hi },
  result: { welcome },
  example: { hi: { min: 1, max: 1, features: ['watch', 'resume'], client: 'appserver-1' } },
  exampleResult: {
    welcome: {
      version: 1,
      features: ['watch', 'resume'],
      cluster: 'c-4f1d',
      node: 2,
      name: 'n2',
      role: 'follower',
      leader: { node: 1, address: '10.0.0.1:5555', name: 'n1' },
      members: ['10.0.0.1:5555', '10.0.0.2:5555', '10.0.0.3:5555'],
      principal: { name: 'appserver-1', role: 'client' },
      limits: {
        frameSizeMax: 1_048_576,
        nameSizeMax: 512,
        ttlMinMs: 2_000,
        ttlMaxMs: 600_000,
        outstandingMax: 65_536,
      },
      serverTimeMs: 1_795_262_400_000,
    },
  },
})
