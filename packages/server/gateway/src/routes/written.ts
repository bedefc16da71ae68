import { TrancaError } from '@tranca/client'
import { badField, HttpError } from '@tranca/http'
import { expect } from '@tranca/messages'
import { operations } from '@tranca/protocol'
import type { CommandRoute } from './commands.ts'
import type { FieldRenames } from './reads-of.ts'

// Some HTTP routes accept other field names than their operation has. This file makes errors name the fields as the
// HTTP caller wrote them.

type Values = Readonly<Record<string, unknown>>

/** The names of the gateway's own options, which a command's body may contain in addition to the operation's fields. */
const gatewayOptionNames: ReadonlySet<string> = new Set(['leaseMs', 'namespace', 'stateless'])

/**
 * Returns the fields of a command from a request body. The gateway's own options are left out, and so are `null`
 * values, which mean the same as an absent field.
 *
 * @throws HttpError if a field name is unknown, or if a field that exists only in the HTTP API has an invalid type or
 *   value
 */
export function writtenIn(route: CommandRoute, body: Values): Record<string, unknown> {
  const own = route.reads?.fields ?? {}
  const written: Record<string, unknown> = {}
  for (const name of Object.keys(body)) {
    const value = body[name]
    if (value === null || (gatewayOptionNames.has(name) && !requires(route, name))) continue
    const schema = Object.hasOwn(own, name) ? own[name]! : undefined
    if (schema === undefined) {
      const known = namesIn(route)
      if (!known.has(name)) throw badField(name, value, expect('field', { fields: [...known].join(', ') }))
    } else if (schema.type === 'string' && typeof value !== 'string') {
      throw badField(name, value, expect('text'))
    } else if (Array.isArray(schema.enum) && !schema.enum.includes(value)) {
      throw badField(name, value, expect('anyOf', { options: schema.enum }))
    }
    written[name] = value
  }
  return written
}

/**
 * Returns true if the route's operation requires this field. The field then belongs to the operation even if a gateway
 * option has the same name, as with `leaseMs` in `site.terms`.
 */
export const requires = ({ op }: CommandRoute, field: string): boolean =>
  operations[op].request.fields.some(({ name, presence }) => name === field && presence === 'required')

/**
 * The field names that each route allows in a body, by path and operation. An entry is computed on the route's first
 * request.
 */
const allNames = new Map<string, ReadonlySet<string>>()

function namesIn({ op, path, reads }: CommandRoute): ReadonlySet<string> {
  const known = allNames.get(path + op)
  if (known !== undefined) return known
  const inPlace = new Set([...(reads?.insteadOf ?? []), 'owner'])
  const fields = operations[op].request.fields.map(({ name }) => name).filter((name) => !inPlace.has(name))
  const more = [...gatewayOptionNames].filter((name) => name !== 'stateless' || op === 'license.checkout')
  const written = [...Object.keys(reads?.fields ?? {}), ...fields, ...more]
  const names = new Set(written.filter((name) => !path.includes(`{${name}}`)))
  allNames.set(path + op, names)
  return names
}

/**
 * Creates an error handler that translates the field name in a validation error. The client library checks sizes and
 * ranges, and the ledger checks the rest, but both report only the operation's own field names.
 *
 * @returns a function that rethrows the error, with the field name that the HTTP caller used
 */
export function withHttpFieldNames(words: FieldRenames = []): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof TrancaError) || error.code !== 'invalid') throw error
    const { field } = error.detail
    const [theirs, written] = words.find(([theirs]) => theirs.test(String(field))) ?? []
    if (theirs === undefined) throw error
    const detail = { ...error.detail, field: String(field).replace(theirs, written!) }
    throw new HttpError(400, 'invalid', error.message, detail)
  }
}
