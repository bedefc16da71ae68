import {
  leader,
  mark,
  memberAddresses,
  memberId,
  reportedAddress,
  sessionId,
  token,
} from '../operations/shapes.ts'
import { type Row, row, struct } from '../schema/containers.ts'
import { count, word } from '../schema/scalars.ts'
import {
  documented,
  type FieldNode,
  type Fields,
  type Input,
  type Output,
  optional,
} from '../schema/schema.ts'

const change = struct({
  revision: documented(count, 'It grows by one with each event of the cluster.'),
  kind: documented(word, 'For example `lock.granted`. Ignore unknown kinds.'),
  namespace: documented(word, 'Empty if none.'),
  name: documented(word, 'Empty if none.'),
  session: documented(sessionId, '0 if none.'),
  owner: documented(word, 'Empty if none.'),
  token: optional(token),
  value: optional(word, 'Its meaning depends on the kind: see the table of kinds.'),
  reason: optional(word),
})

interface EventDefinition<N extends string, T, I> {
  readonly code: number
  readonly name: N
  readonly doc: string
  readonly row: Row<T, I>
  readonly example: I
}

function event<const N extends string, F extends Fields>(description: {
  readonly code: number
  readonly name: N
  readonly doc: string
  readonly fields: F
  readonly example: Input<F>
}): EventDefinition<N, Output<F>, Input<F>> {
  const { code, name, doc, fields, example } = description
  return { code, name, doc, row: row(fields), example }
}

const leaderChanged = event({
  code: 1,
  name: 'leader',
  doc: 'The node knows a new leader. All fields absent: it knows no leader.',
  fields: {
    node: optional(memberId, 'Id of the leader.'),
    address: optional(reportedAddress, 'Address at which the leader serves clients.'),
    name: optional(word, 'Name of the leader.'),
    term: optional(count, 'Term of the leader. A later leader has a higher one.'),
  },
  example: { node: 2, address: '10.0.0.2:5555', name: 'n2' },
})

const watched = event({
  code: 2,
  name: 'watch',
  doc: 'An event that a watch asked for. Events come in the order of revisions.',
  fields: { watch: documented(count, 'Number of the watch.'), change },
  example: {
    watch: 1,
    change: {
      revision: 5_001,
      kind: 'lock.granted',
      namespace: 'producao',
      name: 'SA1000001',
      session: 17,
      owner: 'u1',
      token: 42,
    },
  },
})

const sessionLost = event({
  code: 3,
  name: 'sessionLost',
  doc: 'The session of the connection has ended, or it is on another connection now. A client that closes its session gets no event.',
  fields: {
    session: sessionId,
    reason: documented(
      word,
      '`expired`, `ended` by an administrator, `revoked` with its certificate or token, `setBack` with the cluster, or `resumed` on another connection.',
    ),
  },
  example: { session: 17, reason: 'expired' },
})

const watchLost = event({
  code: 4,
  name: 'watchLost',
  doc: 'The node ended a watch. Events may be missing after the last event that it sent.',
  fields: {
    watch: count,
    reason: documented(word, '`slow` or `compacted`.'),
    oldest: optional(count, 'First revision that the node still has.'),
  },
  example: { watch: 1, reason: 'slow', oldest: 4_900 },
})

const draining = event({
  code: 5,
  name: 'draining',
  doc: 'The node will stop soon. Connect to the leader or to another node.',
  fields: { leader: optional(leader) },
  example: { leader: { node: 2, address: '10.0.0.2:5555' } },
})

const membersChanged = event({
  code: 6,
  name: 'members',
  doc: 'The members have changed. Use these addresses when the current connection breaks.',
  fields: { members: documented(memberAddresses, 'Addresses at which the members serve clients.') },
  example: { members: ['10.0.0.2:5555', '10.0.0.3:5555', '10.0.0.4:5555'] },
})

const repeated = event({
  code: 7,
  name: 'repeated',
  doc: 'Comes before the answer to a `session.call` that was not executed now, because its key was known: it is the first answer.',
  fields: { request: documented(count, 'Id of the request on this connection.') },
  example: { request: 12 },
})

const taken = event({
  code: 8,
  name: 'taken',
  doc: 'An administrator took something away from an owner of the session.',
  fields: {
    session: sessionId,
    kind: documented(word, '`lock`, `code` or `semaphore`.'),
    name: word,
    owner: word,
    reason: documented(word, 'Why, in words.'),
  },
  example: { session: 17, kind: 'lock', name: 'month-end', owner: 'u1', reason: 'the report hangs' },
})

const handOver = event({
  code: 9,
  name: 'handOver',
  doc: 'The leader hands over to this member in a moment. Connect there now, and go on here until this connection is closed: then resume the session there without a pause. A client may ignore it.',
  fields: { node: memberId, address: reportedAddress, name: word },
  example: { node: 2, address: '10.0.0.2:5555', name: 'n2' },
})

const revoked = event({
  code: 10,
  name: 'revoked',
  doc: 'The cluster ended a grant of an owner of the session, and its unit may go to somebody else.',
  fields: {
    session: sessionId,
    owner: word,
    token: documented(token, 'Token of the grant.'),
    reason: documented(word, '`forced` by an administrator, `idle`, or `excluded` by a new rule.'),
    grant: optional(count, 'Number of the grant: the licenses of a bundle have one token.'),
  },
  example: { session: 17, owner: 'u1', token: 44, reason: 'forced' },
})

const watchProgress = event({
  code: 11,
  name: 'watchProgress',
  doc: 'The node has passed over events that the watch did not ask for. After a break, start the watch behind this revision.',
  fields: { watch: count, revision: documented(count, 'The watch has got all its events up to this one.') },
  example: { watch: 1, revision: 5_200 },
})

const marked = event({
  code: 12,
  name: 'mark',
  doc: 'Comes before the answers to commands, if the client has the feature `marks`. Keep the last one for `mark.show`, also when the session ends.',
  fields: { mark },
  example: { mark: Uint8Array.from({ length: 16 }, (_, i) => i) },
})

export const eventList = [
  leaderChanged,
  watched,
  sessionLost,
  watchLost,
  draining,
  membersChanged,
  repeated,
  taken,
  handOver,
  revoked,
  watchProgress,
  marked,
] as const

type Listed = (typeof eventList)[number]
type Named<O extends Listed, T> = { event: O['name'] } & T extends infer E ? { [K in keyof E]: E[K] } : never
type Read<O extends Listed> = O extends Listed ? Named<O, ReturnType<O['row']['read']>> : never
type Written<O extends Listed> = O extends Listed ? Named<O, O['example']> : never

/** An event that a node pushes to a client, as the client decodes it. The field `event` discriminates the union. */
export type ServerEvent = Read<Listed>
/** An event that a node pushes to a client, in the form that the encoder accepts. */
export type ServerEventInput = Written<Listed>
/** A change in the ledger (a granted lock, for example), as a watch delivers it to a subscribed client. */
export type Change = Extract<ServerEvent, { event: 'watch' }>['change']

interface AnyEvent {
  readonly code: number
  readonly name: string
  readonly doc: string
  readonly row: Row<unknown, unknown> & { readonly fields: readonly FieldNode[] }
}

const list: readonly AnyEvent[] = eventList as readonly AnyEvent[]

export function eventByCode(code: number): AnyEvent | undefined {
  return list.find((known) => known.code === code)
}

export function eventByName(name: string): AnyEvent | undefined {
  return list.find((known) => known.name === name)
}
