// Needs: time
import { createConfig, lintFromString } from '@redocly/openapi-core'
import { HttpError } from '@tranca/http'
import {
  decodeRequest,
  encodeRequest,
  type OperationName,
  operations,
  ProtocolError,
  Writer,
} from '@tranca/protocol'
import t from 'tap'
import { openApi } from '../src/openapi/document.ts'
import { type CommandRoute, commandRoutes } from '../src/routes/commands.ts'
import { fromJson, Text } from '../src/routes/fields.ts'
import { writeReservation } from '../src/routes/reservation.ts'
import { Router } from '../src/routes/router.ts'
import { addRoutes } from '../src/routes/routes.ts'
import { addSignInRoutes } from '../src/routes/sign-in.ts'
import { startPlace } from './kit.ts'

const { paths } = openApi() as { paths: Record<string, Record<string, { operationId: string }>> }

await t.test('a linter finds nothing in the document', async (t) => {
  const config = await createConfig({ extends: ['recommended'] })
  const source = JSON.stringify(openApi())
  const problems = await lintFromString({ source, absoluteRef: '/openapi.json', config })
  t.same(
    problems.map(({ message, location }) => `${message} ${location[0]?.pointer}`),
    [],
  )
})

await t.test('what is served is described, and the other way around', async (t) => {
  const served = new Set<string>()
  class Listening extends Router {
    override add(method: string, path: string): void {
      served.add(`${method} ${path}`)
    }
  }
  addRoutes(new Listening(), {} as never)
  addSignInRoutes(new Listening(), {} as never)
  const described = Object.entries(paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
  )
  t.same(
    described.filter((one) => !served.has(one)),
    [],
  )
  const ids = new Set(
    Object.values(paths).flatMap((path) => Object.values(path).map((one) => one.operationId)),
  )
  // Most operations have a second, longer address.
  const isKnown = (one: string) => described.includes(one) || ids.has(one.replace(/^\w+ \/v1\/ops\//, ''))
  t.same(
    [...served].filter((one) => !isKnown(one)),
    [],
  )
})

await t.test('the document has the fields that the operation has, and those that people write', async (t) => {
  const schemaOf = (path: string, method: string) =>
    (paths[path]![method] as never as Schemed).requestBody.content['application/json'].schema
  const lock = schemaOf('/v1/locks', 'post')
  t.match(lock, {
    required: ['names'],
    properties: {
      names: {},
      mode: {},
      waitMs: {},
      company: {},
      leaseMs: {},
      call: {},
      proofs: {},
      hints: {},
    },
  })
  for (const name of ['locks', 'owner', 'ownerless', 'ofTask', 'within', 'scoped', 'inside', 'unsure'])
    t.notOk(name in lock.properties, name)
  t.notMatch(JSON.stringify(schemaOf('/v1/bundles', 'post')), /ownerless/)
  const checkout: OperationName = 'license.checkout'
  const fields = operations[checkout].request.fields
    .map(({ name }) => name)
    .filter((name) => name !== 'owner')
  t.same(
    fields.filter((name) => !(name in schemaOf('/v1/licenses/checkout', 'post').properties)),
    [],
  )
})

await t.test('what a command answers is in the document', async (t) => {
  const { ask } = await startPlace(t)
  const json = { 'content-type': 'application/json' }
  const opening = JSON.stringify({ namespace: 'erp', client: 'app-1' })
  const { session } = (await ask('/v1/sessions', { method: 'POST', headers: json, body: opening })).body
  const cases = [
    ['/v1/locks', '/v1/locks', { names: ['A'] }],
    ['/v1/semaphores/{name}/acquire', '/v1/semaphores/s/acquire', { total: 2 }],
    ['/v1/sequences/{name}/reserve', '/v1/sequences/r/reserve', { spec: { kind: 'gapless', width: 6 } }],
    ['/v1/sequences/{name}/next', '/v1/sequences/n/next', { spec: { kind: 'fast', width: 6 } }],
  ] as const
  for (const [path, at, asked] of cases) {
    const headers = { ...json, 'tranca-session': session, 'idempotency-key': crypto.randomUUID() }
    const { body } = await ask(at, { method: 'POST', headers, body: JSON.stringify(asked) })
    const { responses } = paths[path]!.post as never as Answering
    const { properties } = responses['200'].content['application/json'].schema
    t.same(
      Object.keys(body).filter((name) => !(name in properties)),
      [],
      path,
    )
  }
})

interface Answering {
  readonly responses: {
    readonly '200': { readonly content: Record<'application/json', { schema: { properties: object } }> }
  }
}

type Values = Readonly<Record<string, unknown>>
interface Schema {
  readonly type?: string
  readonly properties?: Readonly<Record<string, Schema>>
  readonly required?: readonly string[]
  readonly default?: unknown
}

const FRAME_HEADER_SIZE = 4

const isObject = (value: unknown): value is Values => typeof value === 'object' && value !== null

/** The command that the cluster gets; undefined: it is refused. */
function commandOf({ path, op, shape }: CommandRoute, body: Values): object | undefined {
  const inPath = [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => [
    name!,
    new Text(valueInPath[name!] ?? '1'),
  ])
  const given = { ...body, ...Object.fromEntries(inPath) }
  const writer = new Writer()
  try {
    const fields = fromJson(operations[op].request.fields, shape?.(given) ?? given)
    encodeRequest(writer, op, 1, [], { owner: 'main', ...fields } as never)
    const decoded = decodeRequest(writer.take().subarray(FRAME_HEADER_SIZE))
    return decoded.kind === 'command' ? decoded.operation : undefined
  } catch (error) {
    if (error instanceof HttpError || error instanceof ProtocolError) return undefined
    throw error
  }
}

const reservation = { name: 'A', scope: { company: '', branch: '', period: '' }, value: '1', id: 1 }
const valueInPath: Values & Record<string, string> = { reservation: writeReservation(reservation) }

/** Only what the schema requires, with the values of the example; of a sequence also how it counts. */
function smallest({ properties = {}, required = [] }: Schema, example: Values): Values {
  const names = Object.keys(properties).filter((name) => required.includes(name) || name === 'spec')
  return Object.fromEntries(
    names.map((name) => {
      const value = name === 'spec' ? { kind: 'fast', width: 6 } : example[name]
      return [
        name,
        isObject(value) && properties[name]!.properties ? smallest(properties[name]!, value) : value,
      ]
    }),
  )
}

function defaultsIn({ properties = {} }: Schema, given: Values): [readonly string[], unknown][] {
  return Object.entries(properties).flatMap(([name, schema]): [readonly string[], unknown][] => {
    const value = given[name]
    if (isObject(value)) {
      return defaultsIn(schema, value).map(([path, fallback]) => [[name, ...path], fallback])
    }
    return schema.default === undefined || besideFields.has(name) ? [] : [[[name], schema.default]]
  })
}

/** They are about the session, not about the command. */
const besideFields: ReadonlySet<string> = new Set(['namespace', 'leaseMs', 'stateless'])

function requiredIn({ properties = {}, required = [] }: Schema, given: Values): (readonly string[])[] {
  return Object.entries(given).flatMap(([name, value]) => [
    ...(required.includes(name) ? [[name]] : []),
    ...(isObject(value) ? requiredIn(properties[name] ?? {}, value).map((path) => [name, ...path]) : []),
  ])
}

function changed(given: Values, [name, ...rest]: readonly string[], value: unknown): Values {
  const { [name!]: before, ...others } = given
  if (rest.length > 0) return { ...given, [name!]: changed(before as Values, rest, value) }
  return value === undefined ? others : { ...given, [name!]: value }
}

interface Schemed {
  readonly requestBody: {
    readonly content: Record<
      'application/json',
      { schema: Schema & { properties: object }; example?: object }
    >
  }
}

await t.test('anybody can read it, as a document and as a page', async (t) => {
  const { ask, gateway } = await startPlace(t)
  t.match((await ask('/v1/openapi.json')).body, { openapi: '3.1.0', info: { title: 'Tranca' } })
  const page = await fetch(`${gateway.url}/v1/`)
  t.match(page.headers.get('content-type'), /text\/html/)
  const text = await page.text()
  for (const one of ['/v1/licenses/checkout', 'Idempotency-Key', 'exhausted']) t.match(text, one)
  t.notMatch(text, /<script|style="|undefined|\[object/)
  t.equal((await fetch(`${gateway.url}/v1/api.css`)).status, 200)
})

await t.test('what the document requires is needed, and its defaults are those of the gateway', async (t) => {
  for (const route of commandRoutes) {
    const { requestBody } = paths[route.path]![route.method.toLowerCase()] as never as Partial<Schemed>
    if (requestBody === undefined) continue
    const { schema, example = {} } = requestBody.content['application/json']
    const whole = smallest(schema, { ...operations[route.op].example, ...example })
    const title = `${route.method} ${route.path}`
    const described = commandOf(route, whole)
    t.ok(described, title)
    for (const [path, value] of defaultsIn(schema, whole)) {
      t.same(
        commandOf(route, changed(whole, path, value)),
        described,
        `${title}: ${path.join('.')} is ${value}`,
      )
    }
    for (const path of requiredIn(schema, whole)) {
      t.notOk(commandOf(route, changed(whole, path, undefined)), `${title} without ${path.join('.')}`)
    }
  }
})
