import { badField } from '@tranca/http'
import { expect } from '@tranca/messages'
import type { FieldNode, SchemaNode } from '@tranca/protocol'

// This file converts between the values in HTTP requests and responses and the fields of an operation. It gives each
// value its type and rejects unknown field names. Sizes and ranges are checked later by the operation's schema, when
// the request is encoded for the cluster.

type Values = Readonly<Record<string, unknown>>

/**
 * Converts path and query parameters, such as `limit=10`, `kinds=a,b` or `scope.company=01`, into the typed fields of
 * an operation.
 *
 * @throws HttpError if a name is unknown or a value has the wrong type
 */
export function fromText(fields: readonly FieldNode[], given: ReadonlyMap<string, string>): Values {
  const nested: Nested = Object.create(null)
  for (const [name, text] of given) {
    const path = name.split('.')
    const last = path.pop()!
    let at: Nested | Text = nested
    for (const part of path) {
      if (at instanceof Text) break
      at[part] ??= Object.create(null) as Nested
      at = at[part]
    }
    // Reject a name that is given both as a single value and as a structure, as in `scope=1&scope.company=01`.
    if (at instanceof Text || last in at) throw badField(name, text, expect('valueOrParts'))
    at[last] = new Text(text)
  }
  return fromJson(fields, nested)
}

/**
 * The tree of dotted query parameters. Its objects have no prototype, so a name such as `__proto__` is an ordinary key.
 */
interface Nested {
  [name: string]: Nested | Text
}

/** A string from a URL's path or query, which has not yet been converted to the type of its field. */
export class Text {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  toString(): string {
    return this.text
  }
}

/** Returns the object without its `null` fields, because `null` in a request means the same as an absent field. */
export function withoutNulls(given: Values): Values {
  return Object.values(given).includes(null)
    ? Object.fromEntries(Object.entries(given).filter(([, value]) => value !== null))
    : given
}

/**
 * Converts a JSON object into the typed fields of an operation.
 *
 * @throws HttpError that names the invalid field, its value and what was expected
 */
export function fromJson(fields: readonly FieldNode[], given: Values, where = ''): Values {
  const out: Record<string, unknown> = {}
  for (const name of Object.keys(given)) {
    const value = given[name]
    const field = fields.find((one) => one.name === name)
    if (field === undefined) {
      const shown = value instanceof Text ? value.text : value
      const known = fields.map((one) => one.name).join(', ')
      throw badField(
        `${where}${name}`,
        shown,
        known === '' ? expect('noField') : expect('field', { fields: known }),
      )
    }
    if (value !== null) out[name] = ofJson(field.node, value, `${where}${name}`)
  }
  return out
}

function ofJson(node: SchemaNode, value: unknown, where: string): unknown {
  if (value instanceof Text) return ofText(node, value.text, where)
  switch (node.kind) {
    case 'integer':
      if (typeof value === 'number' && Number.isSafeInteger(value)) return value
      throw badField(where, value, expect('wholeRange', { min: node.min, max: node.max }))
    case 'float':
      if (typeof value === 'number') return value
      throw badField(where, value, expect('number'))
    case 'boolean':
    case 'true':
      if (typeof value === 'boolean') return value
      throw badField(where, value, expect('either', { one: 'true', other: 'false' }))
    case 'text':
    case 'address':
      if (typeof value === 'string') return value
      throw badField(where, value, expect('text'))
    case 'oneOf':
      if (typeof value === 'string' && node.values.includes(value)) return value
      throw badField(where, value, expect('anyOf', { options: node.values }))
    case 'bytes':
      return ofText(node, value, where)
    case 'list':
      if (!Array.isArray(value)) throw badField(where, value, expect('array'))
      return value.map((item, at) => ofJson(node.item, item, `${where}[${at}]`))
    case 'struct':
    case 'map':
      return fromJson(node.fields, mustBeObject(value, where), `${where}.`)
    case 'dictionary':
      return Object.fromEntries(
        Object.entries(mustBeObject(value, where)).map(([key, item]) => [
          key,
          ofJson(node.item, item, `${where}.${key}`),
        ]),
      )
    case 'choice': {
      const { op, ...rest } = mustBeObject(value, where)
      const variant = node.variants.find((one) => one.name === op)
      if (variant === undefined)
        throw badField(`${where}.op`, op, expect('anyOf', { options: node.variants.map((one) => one.name) }))
      return { op, ...fromJson(variant.fields, rest, `${where}.`) }
    }
    case 'free':
      return value
  }
}

function ofText(node: SchemaNode, text: unknown, where: string): unknown {
  if (typeof text !== 'string') throw badField(where, text, expect('text'))
  switch (node.kind) {
    case 'integer':
    case 'float':
      return ofJson(node, /^-?\d+(\.\d+)?$/.test(text) ? Number(text) : text, where)
    case 'boolean':
    case 'true':
      return ofJson(node, text === 'true' ? true : text === 'false' ? false : text, where)
    case 'bytes': {
      const bytes = Buffer.from(text, 'base64')
      if (bytes.toString('base64').replace(/=+$/, '') === text.replace(/=+$/, '')) return bytes
      throw badField(where, text, expect('base64'))
    }
    case 'list':
      return text === '' ? [] : text.split(',').map((item, at) => ofText(node.item, item, `${where}[${at}]`))
    case 'text':
    case 'address':
    case 'oneOf':
      return ofJson(node, text, where)
    default:
      throw badField(where, text, expect('parts', { example: 'scope.company' }))
  }
}

function mustBeObject(value: unknown, where: string): Values {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Values
  throw badField(where, value, expect('object'))
}

/** Converts the result of an operation into a value that JSON can represent: byte arrays become Base64 strings. */
export function toJson(value: unknown): unknown {
  if (!hasBytes(value)) return value
  if (value instanceof Uint8Array) return value.toBase64()
  if (Array.isArray(value)) return value.map(toJson)
  if (typeof value !== 'object' || value === null) return value
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, toJson(item)]))
}

/**
 * Returns true if a value contains a byte array at any depth. Most results contain none, and so can be sent as JSON
 * without being copied.
 */
function hasBytes(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false
  return value instanceof Uint8Array || Object.values(value).some(hasBytes)
}
