import { randomBytes, randomUUID } from 'node:crypto'
import type { Gateway } from '@tranca/gateway'
import { type OperationName, operations } from '@tranca/protocol'
import { DAY_MS, type HttpRequest, products } from './provider.ts'
import { spec } from './scene.ts'
import { commandOf, type Fields } from './wire.ts'

type Endpoint = Gateway['endpoints'][number]

/**
 * The example of an operation, with the given names and ids. A read also comes without its filters, and with each value of
 * each choice.
 */
export function requestsOf(op: OperationName, given: Fields): Fields[] {
  if (op === 'bundle') return bundlesOf(given)
  const {
    example,
    kind,
    request: { fields },
  } = operations[op]
  const values: Fields = {
    ...(example as Fields),
    ...{
      spec,
      seedIfAbsent: undefined,
      waitMs: 0,
      limit: undefined,
      prefix: '',
      kinds: [],
      fromRevision: undefined,
    },
    ...{
      toMs: Date.now() + DAY_MS,
      untilWallMs: Date.now() + DAY_MS,
      command: commandOf('session.renew', {}),
    },
    ...{
      locks: [{ name: given.name }],
      names: [given.name],
      owners: [given.owner],
      numbers: [{ id: given.id, value: given.value }],
    },
    ...given,
    ...corrections[op]?.(given),
  }
  const pick = (some: typeof fields) =>
    Object.fromEntries(some.flatMap(({ name }) => (values[name] === undefined ? [] : [[name, values[name]]])))
  if (operations[op].role === 'admin') return [example]
  if (op === 'license.checkout') return [0, 1].map((waitMs) => ({ ...pick(fields), waitMs }))
  if (kind === 'command') return [pick(fields)]
  const least = pick(fields.filter(({ name, presence }) => presence === 'required' || name === 'feature'))
  const choices = fields.flatMap(({ name, node }) =>
    (node.kind === 'oneOf' ? node.values : node.kind === 'boolean' ? [true] : []).map((value) => ({
      ...least,
      [name]: value,
    })),
  )
  return [...new Map([pick(fields), least, ...choices].map((one) => [JSON.stringify(one), one])).values()]
}

const newSession = () => ({ key: randomBytes(16) })

/** Where a field means something else than in the other operations. */
const corrections: Partial<Record<OperationName, (given: Fields) => Fields>> = {
  'session.open': newSession,
  'session.begin': newSession,
  'session.call': ({ detached }) => detached,
  'request.get': ({ detached }) => detached,
  'license.metric': () => ({ value: 20 }),
  'sequence.file': () => ({ code: '102' }),
  'sequence.removal': () => ({ before: undefined, scope: undefined }),
  'sequence.reconciled': () => ({ company: undefined, branch: undefined }),
  'sequence.settle': () => ({ database: undefined, document: undefined }),
}

/** One bundle for each kind of part. */
function bundlesOf(given: Fields): Fields[] {
  const { node } = operations.bundle.request.fields.find(({ name }) => name === 'parts')!
  if (node.kind !== 'list' || node.item.kind !== 'choice') throw new Error('a bundle has no list of parts')
  return node.item.variants.map(({ name: op, fields }) => {
    const whole = Object.entries(requestsOf(op as OperationName, given)[0]!)
    const part = Object.fromEntries(whole.filter(([name]) => fields.some((field) => field.name === name)))
    return { owner: given.owner, parts: [{ op, ...part }] }
  })
}

export const sessionText = ({ session, key }: Fields): string => `${session}-600000-${key.toString('hex')}`

/** What a route takes that forwards no operation. A new route that needs fields is refused as malformed until it is here. */
function ownFields({ method, path }: Endpoint, given: Fields): Fields[] {
  const { namespace, name, scope, user, ticket, reason, secret, settlement: id } = given
  const commands = [
    'license.message',
    'license.forceRelease',
    'license.assign',
    'license.unassign',
    'sequence.confirm',
    'sequence.gap',
    'sequence.file',
    'site.delegate',
    'user.remove',
  ] as const
  const lease = { namespace, names: [name], key: 'nightly' }
  const known: Record<string, Fields[]> = {
    '/v1/sessions': [{ namespace, client: 'script' }],
    '/v1/owners': [{ alive: [given.owner] }],
    '/v1/holdings/check': [
      {
        holdings: [
          { kind: 'lock', name, token: 1 },
          { kind: 'license', grant: given.grant },
        ],
      },
    ],
    '/v1/leases/acquire': [{ ...lease, durationMs: 2_000 }],
    '/v1/leases/renew': [{ ...lease, durationMs: 2_000 }],
    '/v1/leases/release': [lease],
    '/v1/events': [{ namespace }],
    '/v1/sign-in': [{ token: secret }],
    '/v1/sign-ins/end': [{ name }],
    '/v1/me/password': [{ password: secret, newPassword: secret }],
    '/v1/monitor/ticket': [{ ticket }],
    '/v1/monitor/ticket/ask': [{ ticket }],
    '/v1/monitor/remedies': [{ products: Object.values(products) }],
    '/v1/monitor/sharers': [{ grant: given.grant }],
    '/v1/monitor/command': commands.flatMap((op) =>
      [{}, { namespace }].map((more) => ({ op, ...requestsOf(op, given)[0], ...more })),
    ),
    '/v1/monitor/named/import': [{ product: products.named, users: [user] }],
    '/v1/monitor/numbers/lookup': [{ number: '1' }, { namespace, name, number: '1' }],
    '/v1/monitor/numbers/declarations': [
      { namespace, name, scope, gap: given.gaps[0], uf: 'SP', cnpj: '11222333000181', model: 55, series: 1 },
    ],
    '/v1/monitor/numbers/start': [{ namespace }],
    '/v1/monitor/numbers/upload': [{ id, file: 0, offset: 0, base64: 'MQ==' }],
    '/v1/monitor/numbers/plan': [{ id }],
    '/v1/monitor/numbers/apply': [{ id, version: 1, reason }],
    '/v1/monitor/numbers/discard': [{ id }],
  }
  return (
    known[path] ??
    (method === 'GET' && path.startsWith('/v1/monitor/') ? [{}, { format: 'csv' }, { namespace }] : [{}])
  )
}

export function httpRequestsOf(endpoint: Endpoint, given: Fields, session: string): HttpRequest[] {
  const { method, op } = endpoint
  const { name, scope, value, id } = given
  const reservation = Buffer.from(
    JSON.stringify([name, scope.company, scope.branch, '', value, id]),
  ).toString('base64url')
  return (op === undefined ? ownFields(endpoint, given) : requestsOf(op, given)).map((asked) => {
    const fields = JSON.parse(
      JSON.stringify(asked, function (field, one) {
        return this[field] instanceof Uint8Array ? Buffer.from(this[field]).toString('base64') : one
      }),
    )
    const inPath: Fields = {
      ...fields,
      reservation,
      request: randomUUID(),
      session: sessionText(given.detached),
    }
    const path = endpoint.path.replace(/\{(\w+)\}/g, (_, field) => {
      for (const one of field === 'reservation' ? ['name', 'scope', 'value', 'id'] : [field])
        delete fields[one]
      return encodeURIComponent(inPath[field])
    })
    // The short routes take flat fields.
    if (op !== undefined && !path.startsWith('/v1/ops/'))
      Object.assign(fields, fields.scope, fields.locks && { names: [name] }, {
        scope: undefined,
        locks: undefined,
      })
    const isCommand = op !== undefined && operations[op].kind === 'command'
    if (isCommand) fields.owner = undefined
    const headers =
      isCommand || /^\/v1\/(owners|holdings|requests)/.test(path)
        ? { 'tranca-session': session, 'tranca-owner': given.owner, 'idempotency-key': randomUUID() }
        : {}
    return method === 'GET'
      ? { path: `${path}?${new URLSearchParams(flat(fields))}`, headers }
      : { method, path, headers, body: fields }
  })
}

function flat(fields: Fields, prefix = ''): [string, string][] {
  return Object.entries(fields).flatMap(([name, value]): [string, string][] => {
    if (value === undefined) return []
    if (typeof value !== 'object') return [[prefix + name, String(value)]]
    // A query has no form for a list of objects.
    return Array.isArray(value)
      ? [[prefix + name, value.filter((one) => typeof one !== 'object').join()]]
      : flat(value, `${prefix}${name}.`)
  })
}
