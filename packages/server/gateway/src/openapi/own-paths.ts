import { operations } from '@tranca/protocol'
import { limits } from '../limits.ts'
import { holdingFields } from '../routes/holding.ts'
import { leaseVerbs } from '../routes/keyed-leases.ts'
import { names, place } from '../routes/reads-of.ts'
import { schemaOf } from './json-schema.ts'

// This file has the OpenAPI descriptions of the routes that do not map directly to an operation of the protocol, such
// as those for HTTP sessions and sign-ins.

interface OwnPath {
  readonly method: string
  readonly path: string
  readonly operationId: string
  readonly tags: readonly string[]
  readonly summary: string
  readonly [more: string]: unknown
}

const refused = { $ref: '#/components/responses/Problem' }
const session = { $ref: '#/components/parameters/Session' }
const sessionInPath = { name: 'session', in: 'path', required: true, schema: { type: 'string' } }
const requestInPath = {
  name: 'request',
  in: 'path',
  required: true,
  description: 'Its `Idempotency-Key`.',
  schema: { type: 'string', format: 'uuid' },
}

const json = (schema: object, example?: object) => ({
  content: { 'application/json': { schema, ...(example && { example }) } },
})
const answers = (answer: object, status = '200') => ({
  responses: { [status]: { description: 'Done.', ...answer }, '4XX': refused, '5XX': refused },
})
const object = (properties: object, required: readonly string[] = []) => ({
  type: 'object',
  properties,
  ...(required.length > 0 && { required }),
})
const text = (description: string) => ({ type: 'string', description })

const opening = new Map(operations['session.begin'].request.fields.map((field) => [field.name, field]))
const opened = (name: string) => {
  const { node, doc } = opening.get(name)!
  return { ...schemaOf(node), description: doc }
}
const person = object({
  name: text('Empty: the cluster asks nobody for credentials.'),
  role: text('What the caller may do.'),
  namespaces: {
    type: 'array',
    items: { type: 'string' },
    description: 'Only if the caller is limited to namespaces: their names, or prefixes that end with `*`.',
  },
  page: text('For pages: what changes something needs this text in `Tranca-Page`.'),
  method: text('How the person has signed in: `password`, `directory` or `token`.'),
  passwordHelp: text('Where a person of the directory changes the password.'),
  isProvisional: { type: 'boolean', description: 'No leader has confirmed the sign-in: it may only look.' },
})

const whole = (description: string) => ({ type: 'integer', description })
const holding = object(
  {
    kind: { enum: Object.keys(holdingFields) },
    owner: text('Default: `Tranca-Owner`.'),
    name: text('Of a lock, a semaphore or a code.'),
    ...place,
    token: whole('The token with which the lock was granted. The grant of another request does not count.'),
    permits: whole('The owner must have at least so many. Default: 1.'),
    grant: whole('Of a license.'),
    reservation: text('Of a number.'),
  },
  ['kind'],
)
const loss = object(
  {
    index: whole('Position in `holdings`, from 0.'),
    reason: text('`forced`, `idle`, `excluded`, `expired`, or `unknown` if the gateway did not see why.'),
    detail: text('What the administrator wrote.'),
  },
  ['index', 'reason'],
)

const leaseSummaries = {
  acquire: 'Locks names for a time, or starts the time of the same key anew',
  renew: 'Sets the end of a lease anew, if the key still has it',
  release: 'Ends the lease of a key',
}

function leasePath(verb: (typeof leaseVerbs)[number]): OwnPath {
  const isTimed = verb !== 'release'
  const fields = {
    names,
    key: text('Any text. The same names and key are the same holder, for callers with the same client name.'),
    ...(isTimed && { durationMs: whole('The lease ends after this time from now: 2 s to 24 h.') }),
  }
  const example = {
    namespace: 'erp',
    names: ['nightly'],
    key: 'run-17',
    ...(isTimed && { durationMs: 7_200_000 }),
  }
  const schema = object({ ...fields, namespace: text('Required without a session.') }, Object.keys(fields))
  return {
    method: 'POST',
    path: `/v1/leases/${verb}`,
    operationId: `leases.${verb}`,
    tags: ['lock'],
    summary: leaseSummaries[verb],
    parameters: [session],
    requestBody: { required: true, ...json(schema, example) },
    ...answers(json(object(isTimed ? { token: whole('Fencing token.') } : { wasHeld: { type: 'boolean' } }))),
  }
}

export const ownPaths: readonly OwnPath[] = [
  {
    method: 'POST',
    path: '/v1/sessions',
    operationId: 'session.begin',
    tags: ['session'],
    summary: 'Opens a session for a program',
    requestBody: {
      required: true,
      ...json(
        object(
          {
            namespace: opened('namespace'),
            client: opened('client'),
            type: { ...opened('installation'), default: 'production' },
            ttlMs: { ...opened('ttlMs'), default: 60_000 },
            key: {
              type: 'string',
              format: 'uuid',
              description: 'Sent again with it, the same session is the answer.',
            },
            lockDelayMs: opened('lockDelayMs'),
            codesMax: opened('codesMax'),
          },
          ['namespace', 'client'],
        ),
        { namespace: 'erp', client: 'appserver-1' },
      ),
    },
    ...answers(
      json(
        object({ session: text('For `Tranca-Session`.'), ttlMs: { type: 'integer' } }, ['session', 'ttlMs']),
      ),
    ),
  },
  {
    method: 'PUT',
    path: '/v1/sessions/{session}/alive',
    operationId: 'session.renew',
    tags: ['session'],
    summary: 'Renews the session, and does nothing else',
    parameters: [sessionInPath],
    ...answers({}, '204'),
  },
  {
    method: 'DELETE',
    path: '/v1/sessions/{session}',
    operationId: 'session.close',
    tags: ['session'],
    summary: 'Ends the session, and releases all that it holds',
    parameters: [sessionInPath],
    ...answers({}, '204'),
  },
  {
    method: 'PUT',
    path: '/v1/owners',
    operationId: 'owner.keep.alive',
    tags: ['owner'],
    summary: 'Releases all owners that are not named',
    description: operations['owner.keep'].doc,
    parameters: [session],
    requestBody: {
      required: true,
      ...json(object({ alive: { type: 'array', items: { type: 'string' } } }, ['alive']), {
        alive: ['maria@4711'],
      }),
    },
    ...answers(json(object({ released: { type: 'integer' }, young: { type: 'integer' } }))),
  },
  ...leaseVerbs.map(leasePath),
  {
    method: 'POST',
    path: '/v1/holdings/check',
    operationId: 'holdings.check',
    tags: ['session'],
    summary: 'Says what the session has lost, or waits for a loss',
    description:
      'With `waitMs`, the answer comes when something is lost, when the session has released something, or after this time (25 s at most). Then ask again, with what you hold by then.',
    parameters: [session],
    requestBody: {
      required: true,
      ...json(
        object(
          {
            holdings: { type: 'array', items: holding, maxItems: limits.holdingsMax },
            waitMs: { type: 'integer', minimum: 0, default: 0 },
          },
          ['holdings'],
        ),
        { holdings: [{ kind: 'lock', owner: 'maria@4711', name: 'SA1/000001', token: 1 }], waitMs: 25_000 },
      ),
    },
    ...answers(json(object({ lost: { type: 'array', items: loss } }, ['lost']))),
  },
  {
    method: 'GET',
    path: '/v1/requests/{request}',
    operationId: 'request.get.http',
    tags: ['session'],
    summary: 'Waits for a command that was answered with 202',
    parameters: [requestInPath, session],
    responses: {
      '200': {
        description: 'Its state.',
        ...json(
          object({
            state: { enum: ['unknown', 'done', 'refused'] },
            result: { type: 'object' },
            cause: text('Of a refusal.'),
          }),
        ),
      },
      '202': { description: 'It still waits: ask again.' },
      '4XX': refused,
      '5XX': refused,
    },
  },
  {
    method: 'DELETE',
    path: '/v1/requests/{request}',
    operationId: 'request.cancel.http',
    tags: ['session'],
    summary: 'Ends the wait of a command, which is then refused with `canceled`',
    description:
      '`canceled: false`: the command does not wait. It has not arrived yet, or it has its answer. Read that answer, and give back what it grants.',
    parameters: [requestInPath, session],
    ...answers(json(object({ canceled: { type: 'boolean' } }, ['canceled']))),
  },
  {
    method: 'GET',
    path: '/v1/events',
    operationId: 'events',
    tags: ['events'],
    summary: 'What happens, as server-sent events or one answer after the other',
    description:
      'The id of an event is its revision. A stream has everything after its head. A reader continues with `Last-Event-ID`; a quiet stream sends ids without data. Without `namespace`, the events are those of the session. With `Accept: application/json`, the answer comes with the next events, or without one after `waitMs` (25 s at most); `next` is the `from` of the following request.',
    parameters: [
      session,
      ...['namespace', 'kinds', 'prefix', 'from', 'waitMs'].map((name) => ({
        name,
        in: 'query',
        schema: { type: 'string' },
      })),
    ],
    ...answers({
      content: {
        'text/event-stream': { schema: { type: 'string' } },
        ...json(object({ events: { type: 'array', items: { type: 'object' } }, next: { type: 'integer' } }))
          .content,
      },
    }),
  },
  {
    method: 'GET',
    path: '/v1/nodes',
    operationId: 'nodes',
    tags: ['cluster'],
    summary: 'The status of each node, also if no node leads',
    ...answers(json(object({ nodes: { type: 'array', items: { type: 'object' } } }))),
  },
  {
    method: 'GET',
    path: '/v1/me',
    operationId: 'me',
    tags: ['caller'],
    summary: 'Who the caller is for the cluster',
    ...answers(json(person)),
  },
  {
    method: 'POST',
    path: '/v1/sign-in',
    operationId: 'sign-in',
    tags: ['caller'],
    summary: 'For pages: begins with a password or a token, and sets a cookie',
    requestBody: {
      required: true,
      ...json(
        object({ name: text('With `password`.'), password: text(''), token: text('In place of both.') }),
      ),
    },
    ...answers(json(person)),
  },
  {
    method: 'POST',
    path: '/v1/sign-out',
    operationId: 'sign-out',
    tags: ['caller'],
    summary: 'Ends what a sign-in began',
    ...answers({}, '204'),
  },
  {
    method: 'POST',
    path: '/v1/me/password',
    operationId: 'change-password',
    tags: ['caller'],
    summary: 'A local user who has signed in changes the password; their other sign-ins end',
    requestBody: {
      required: true,
      ...json(object({ password: text('The present one.'), newPassword: text('') })),
    },
    ...answers({}, '204'),
  },
  {
    method: 'GET',
    path: '/v1/sign-ins',
    operationId: 'sign-ins',
    tags: ['caller'],
    summary: 'For administrators: who is signed in at this gateway',
    ...answers(json(object({ people: { type: 'array', items: { type: 'object' } } }))),
  },
  {
    method: 'POST',
    path: '/v1/sign-ins/end',
    operationId: 'end-sign-ins',
    tags: ['caller'],
    summary: 'For administrators: signs a person out at this gateway',
    requestBody: { required: true, ...json(object({ name: text('') })) },
    ...answers(json(object({ ended: whole('How many sign-ins the person had.') }))),
  },
]
