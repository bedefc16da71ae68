import { activationPaths, activationRefusals } from '@tranca/license-key/activation'
import { type Check, schemaOf } from '@tranca/license-key/shape'
import { actions, lists, reads } from './all-routes.ts'
import { answerSchemas } from './answer-schemas.ts'
import type { Access } from './visit.ts'

type Json = Readonly<Record<string, unknown>>

interface Described {
  readonly for: Access
  readonly check: Check<unknown>
}

/** Actions that change the sign-in itself, with the fields of their bodies. */
const account: Readonly<Record<string, readonly string[]>> = {
  signIn: ['email', 'password'],
  signOut: [],
  switchCompany: ['taxId'],
  confirmSecondFactor: ['code'],
  forgotPassword: ['email'],
  checkLink: ['token'],
  setPassword: ['token', 'password'],
}

const texts = (names: readonly string[], optional: readonly string[] = []): Json => ({
  type: 'object',
  required: names,
  properties: Object.fromEntries([...names, ...optional].map((name) => [name, { type: 'string' }])),
})

const signed: Json = {
  type: 'object',
  required: ['body', 'signature', 'keyId'],
  properties: { body: { type: 'object' }, signature: { type: 'string' }, keyId: { type: 'string' } },
}

const company: Json = {
  name: 'Tranca-Company',
  in: 'header',
  description: 'The tax id of the company, URL-encoded. Default: that of the last `switchCompany`.',
  schema: { type: 'string' },
}

/** Returns the headers of a route. Those of a customer's pages name the company that they are about. */
const headersFor = (access: Access): readonly Json[] =>
  access === 'person' || access.startsWith('desk.') ? [] : [company]

const problem = {
  description: 'Refused. `type` says why; `field`, `value` and `expected` say what is wrong.',
  content: { 'application/problem+json': { schema: { $ref: '#/components/schemas/Problem' } } },
}
const bodyOf = (schema: Json): Json => ({ required: true, content: { 'application/json': { schema } } })

/**
 * The service as OpenAPI 3.1: what programs of the vendor, pages and clusters can ask. It is made from the routes and from
 * the types of their answers, so it cannot be older than they are.
 */
export function openApi(): Json {
  const paths: Record<string, Json> = {}
  const { answers, named } = answerSchemas()
  const operation = (operationId: string, tag: string, description: string, answer = operationId) => {
    const content = {
      'application/json': { schema: answers[answer] },
      ...(tag === 'lists' && { 'text/csv': { schema: { type: 'string' } } }),
    }
    const responses = { '200': { description: 'Done.', content }, '4XX': problem }
    return { operationId, tags: [tag], summary: operationId, description, responses }
  }
  const roles = (access: Access) => `Needs the role \`${access}\`.`
  for (const [name, route] of Object.entries(reads) as [string, Described][]) {
    const { properties = {}, required = [] } = schemaOf(route.check) as {
      properties?: Json
      required?: string[]
    }
    const parameters = Object.entries(properties).map(([field, schema]) => ({
      ...{ name: field, in: 'query', schema },
      ...(required.includes(field) && { required: true }),
    }))
    paths[`/v1/portal/${name}`] = {
      get: {
        ...operation(name, 'reads', roles(route.for)),
        parameters: [...parameters, ...headersFor(route.for)],
      },
    }
  }
  for (const [name, route] of Object.entries(actions) as [string, Described][]) {
    const requestBody = bodyOf({ type: 'object', ...schemaOf(route.check) })
    paths[`/v1/portal/${name}`] = {
      post: { ...operation(name, 'deeds', roles(route.for)), parameters: headersFor(route.for), requestBody },
    }
  }
  for (const [name, fields] of Object.entries(account)) {
    const requestBody = bodyOf(texts(fields, name === 'signIn' ? ['code'] : []))
    paths[`/v1/portal/${name}`] = {
      post: { ...operation(name, 'account', 'Of the person who asks.'), requestBody },
    }
  }
  paths['/v1/portal/me'] = { get: operation('me', 'account', 'Who has signed in.') }
  for (const [name, route] of Object.entries(lists)) {
    const columns = Object.keys(route.listing.columns)
    const query = [
      'sort',
      'page',
      'size',
      'find',
      'format',
      'language',
      ...(route.hasPeriod ? ['days'] : []),
      ...columns,
    ]
    const parameters = [...new Set(query)].map((one) => ({
      name: one,
      in: 'query',
      schema: { type: 'string' },
    }))
    paths[`/v1/portal/list/${name}`] = {
      get: {
        ...operation(`list.${name}`, 'lists', roles(route.for)),
        parameters: [...parameters, ...headersFor(route.for)],
      },
    }
  }
  for (const [name, path] of Object.entries(activationPaths)) {
    const about =
      'A request that a cluster has signed. The answer is signed by the vendor, also if it is a refusal. With `?moreUnits`, the answer to a confirmation says whether a refresh would bring more units. With `?undistributed`, the answer to an activation or refresh also names the units that no installation has.'
    const { responses, ...rest } = operation(`cluster.${name}`, 'clusters', about, 'cluster')
    const refusals = Object.values(activationRefusals).map(({ status }) => [
      status,
      { description: 'A signed refusal.', content: { ...responses['200'].content, ...problem.content } },
    ])
    const all = { ...responses, ...Object.fromEntries(refusals) }
    paths[`/${path}`] = { post: { ...rest, security: [], requestBody: bodyOf(signed), responses: all } }
  }
  return {
    openapi: '3.1.0',
    info: {
      title: "Tranca: the vendor's service",
      version: '1',
      description:
        'Programs of the desk send a token of `tranca-vendor sign-in`. See docs/vendor-service.md.',
      license: { name: 'Apache-2.0', identifier: 'Apache-2.0' },
    },
    servers: [{ url: '/' }],
    security: [{ token: [] }, { cookie: [] }],
    tags: ['reads', 'deeds', 'lists', 'account', 'clusters'].map((name) => ({
      name,
      description: about[name],
    })),
    paths,
    components: {
      securitySchemes: {
        token: { type: 'http', scheme: 'bearer' },
        cookie: {
          type: 'apiKey',
          in: 'cookie',
          name: 'tranca-portal',
          description: 'With the header `Tranca-Page`.',
        },
      },
      schemas: { ...named, Problem: { ...texts(['type', 'detail']), additionalProperties: true } },
    },
  }
}

const about: Readonly<Record<string, string>> = {
  reads: 'What customers and desk look at.',
  deeds: 'What they change.',
  lists: 'Lists that are sorted, filtered, and cut into pages.',
  account: 'Signing in.',
  clusters: 'What clusters ask.',
}
